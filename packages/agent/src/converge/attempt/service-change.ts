import { formatDuration, gateRules, isIdle, messageOf, type ServiceEvidence__Output } from '@shoal/common';
import { isFetched } from '../ahead/fetch-step.js';
import { isPreparation } from '../container/preparation.js';
import { Interrupted, Superseded } from '../context/signals.js';
import type { StepContext } from '../context/step-handler.js';
import { guardsOf, inPlace } from '../drain/guards.js';
import type { Purpose } from '../model/outcome.js';
import type { RenderedDrain, RenderedService, RenderedStep } from '../model/rendered.js';
import { hasNewPrimary, isInForce } from '../model/state.js';
import type { RehearsalResult } from '../rehearsal/compare.js';
import { readyStep } from '../steps/run-step.js';
import { notifyingFiles } from '../steps/service-action.js';
import type { AttemptContext } from './attempt-context.js';
import { awaitDisruption } from './await-disruption.js';
import { isDisruptive } from './disruptive-steps.js';
import { drainService, endSurge, undrainService, waitForReturn } from './drain.js';
import type { BetweenChecks } from './gate.js';
import { gateSummaryOf } from './gate-summary.js';
import { handOver, handOverGuards } from './hand-over.js';
import { announceChange, holdRequests, releaseRequests } from './hold.js';
import type { OldAnswers } from './journal.js';
import { type ObservedTraffic, observe, refuseWorse, trafficBefore } from './observe.js';
import { pendingCommand } from './pending-command.js';
import { noteOldAnswers, rehearsalOf, rehearse } from './rehearse.js';
import { restartHelpers } from './restart-helpers.js';
import { needsSurge, surgeService } from './surge.js';
import { TrafficEvidence } from './traffic-evidence.js';

/** After a reload, old workers may accept connections for this long, milliseconds. */
const oldWorkersMs = 200;
/**
 * For a rehearsal, or a restart after an update, if the blueprint has no drain. Clients that don't use the load balancers
 * keep coming, so the wait is short.
 */
const rehearsalDrain: RenderedDrain = {
  on: 'change',
  quietMs: 1000,
  settleMs: 4000,
  minimumMs: 0,
  timeoutMs: 8000,
};

/**
 * The change of one service, and what happens around it: the service is drained before, rehearsed, released,
 * and its traffic is then compared.
 */
export class ServiceChange implements BetweenChecks {
  service: RenderedService;
  readonly attempt: AttemptContext;
  /** `facts` also if the service only follows the members while the attempt changes another one. */
  readonly purpose: Purpose;
  /**
   * The revision leaves it as it is, but has restarted another service on this node. As a load balancer, it is then as
   * slow at first as that one.
   */
  followsRestart = false;
  /** Somebody has stopped its process on the host, so only its files change. */
  isLeftDown = false;
  readonly #ready = new Set<string>();
  readonly #evidence: TrafficEvidence;
  #isDrainDecided = false;
  #needsSurge: boolean | undefined;
  #isAllowed = false;
  #isGuarded = false;
  #isRestarted = false;
  #rehearsal: RehearsalResult | undefined;
  #observed: ObservedTraffic | undefined;
  /**
   * The old process: when it started (milliseconds since the epoch), and when it was last certainly available
   * (`Clock.elapsed`).
   */
  #process: { readonly startedAt: number | null; readonly touchedAt: number } | undefined;

  constructor(service: RenderedService, attempt: AttemptContext, purpose: Purpose) {
    this.service = service;
    this.attempt = attempt;
    this.purpose = purpose;
    this.#evidence = new TrafficEvidence(service, attempt);
  }

  /** It replaces an expired certificate. Only a refused file stops that, because a rollback would restore the old one. */
  get isRescue(): boolean {
    return (
      this.purpose !== 'manifest' &&
      this.attempt.supply.replacesExpired(this.service.name, this.service.supplied)
    );
  }

  /** Reports the failure of a rescue as a warning. Throws any other. */
  tolerate(step: string, thrown: unknown): void {
    if (!this.isRescue || thrown instanceof Interrupted || thrown instanceof Superseded) throw thrown;
    const text = `${messageOf(thrown)}. The new certificate stays, because the old one has expired`;
    this.attempt.progress.event(this.service.name, step, 'warning', text);
  }

  /** Waits until a step can start, once. An image, a download or a package manager's lock can take many minutes. */
  async getReady(step: RenderedStep, context: StepContext): Promise<void> {
    if (this.#ready.has(step.id)) return;
    this.#ready.add(step.id);
    if (!isFetched(step) && step.type !== 'package') return readyStep(step, context);
    const { ahead, journal, backgroundUpdates } = this.attempt;
    await this.#whileFollowing(async () => {
      if (isFetched(step) && backgroundUpdates) await ahead.finish(journal.begin.revision, context);
      await readyStep(step, context);
    });
  }

  /** Call this before a step changes the host. */
  async before(step: RenderedStep): Promise<void> {
    await this.#moveClients(step);
    if (step.type !== 'service') return;
    const { name, process } = this.service;
    const asked = pendingCommand(name, this.attempt.host.state.current, this.attempt.journal.begin);
    if (this.purpose === 'manifest') announceChange(name, 'changing', this.attempt);
    await holdRequests({ name, process, files: notifyingFiles(this.service), asked }, this.attempt);
    if (asked === 'restart' && this.#helpers) await restartHelpers(this.service, this.#helpers, this.attempt);
  }

  /** Undefined unless it restarts after an update of the host. */
  get #helpers(): readonly string[] | undefined {
    const { asked } = this.attempt.journal.begin;
    return asked?.service === this.service.name ? asked.helpers : undefined;
  }

  async #moveClients(step: RenderedStep): Promise<void> {
    const { name, process } = this.service;
    if (isPreparation(step, this.service)) return;
    // A repair works on the files of the running version.
    if (step.isPreparation && this.purpose !== 'repair') return;
    await this.#noteProcess(step);
    await this.#noteTraffic();
    if (this.purpose === 'manifest') await noteOldAnswers(this.service, this.attempt);
    if (this.#trustsTraffic) this.#evidence.expect();
    const drain = this.#drain();
    const isGuarded = guardsOf(name, this.attempt.host.state.current.services).length > 0;
    // Hashing the files is only worth it if something may have to wait or hand over.
    if (drain === undefined && !isGuarded && this.purpose === 'facts') return;
    const asked = pendingCommand(name, this.attempt.host.state.current, this.attempt.journal.begin);
    const future = { name, process, files: notifyingFiles(this.service), asked };
    if (
      this.purpose !== 'facts' &&
      !this.#isAllowed &&
      (await isDisruptive({ ...future, drain: inPlace }, step, this.attempt.host))
    ) {
      await this.#whileFollowing(() => awaitDisruption(name, this.attempt));
      this.#isAllowed = true;
    }
    // A guard takes its clients back if the restart doesn't follow soon, so it hands over again just before.
    const isLast = step.type === 'service';
    if ((isLast || !this.#isGuarded) && (await handOverGuards(future, step, 'restart', this.attempt)))
      this.#isGuarded = true;
    if (isLast && this.#isDrainDecided && drain?.guards !== undefined)
      await handOver(name, drain, 'restart', this.attempt);
    if (drain === undefined || this.#isDrainDecided) return;
    if (!(await isDisruptive({ ...future, drain }, step, this.attempt.host))) return;
    this.#needsSurge ??= await needsSurge(this.service, this.attempt);
    const surge = this.#needsSurge ? drain.surge : undefined;
    // The copy needs the new files, and a reload needs no copy.
    if (surge && !(isLast && (await isDisruptive({ ...future, drain: inPlace }, step, this.attempt.host))))
      return;
    this.#isDrainDecided = true;
    await handOver(name, drain, 'restart', this.attempt);
    await this.#whileFollowing(() =>
      surge
        ? surgeService(this.service, drain, surge, this.attempt)
        : drainService(name, drain, this.attempt),
    );
  }

  /** A service that load balancers are using leaves their pools for any change, so that it can be rehearsed there. */
  #drain(): RenderedDrain | undefined {
    const { drain } = this.service;
    const isUrgent = this.purpose === 'facts' && hasNewPrimary(this.service, this.attempt.host.state.current);
    if (isUrgent && drain?.handOver === undefined) return undefined;
    if (this.#helpers) return drain ?? { ...rehearsalDrain, on: 'restart' };
    const isPooled = this.purpose === 'manifest' && rehearsalOf(this.service, this.attempt)?.drains === true;
    return isPooled ? { ...(drain ?? rehearsalDrain), on: 'change' } : drain;
  }

  /** Until its first step, the service itself can follow the members. Not if it hands over: that could reverse it. */
  #whileFollowing(wait: () => Promise<void>): Promise<void> {
    const { journal, backgroundUpdates } = this.attempt;
    const { name, drain } = this.service;
    if (backgroundUpdates === undefined || journal.hasBegun(name) || drain?.handOver !== undefined)
      return wait();
    return backgroundUpdates.within(name, 'untouched', wait);
  }

  /** Takes over the members that the service has followed before its first step. Returns whether there are any. */
  refresh(): boolean {
    const { journal, backgroundUpdates } = this.attempt;
    const latest = backgroundUpdates?.latest(this.service) ?? this.service;
    if (journal.hasBegun(latest.name) || latest.digest === this.service.digest) return false;
    this.service = latest;
    return true;
  }

  /** An earlier attempt has refused and kept its version. So it is judged again, even if nothing changes. */
  get wasRefused(): boolean {
    const { kept } = this.attempt.host.state.current;
    return this.purpose === 'manifest' && kept?.refused.includes(this.service.name) === true;
  }

  /** If that version stays, it is compared with the one before it, not with itself. */
  async recallRefusal(): Promise<void> {
    const { journal, host } = this.attempt;
    const service = this.service.name;
    if (!this.wasRefused || !isInForce(this.service, host.state.current)) return;
    const answers = host.state.current.kept?.answers?.[service] as OldAnswers | undefined;
    if (answers && rehearsalOf(this.service, this.attempt))
      await journal.append({ kind: 'answers', service, answers });
    await this.#noteTraffic();
  }

  /** A package or service step may stop the process, so this is the last time that it certainly answered. */
  async #noteProcess(step: RenderedStep): Promise<void> {
    const { clock, supervisor } = this.attempt.host;
    const { startedAt } = this.#process ?? (await supervisor.status(this.service.process));
    const touches = step.type === 'service' || step.type === 'package';
    const touchedAt = touches ? clock.elapsed() : (this.#process?.touchedAt ?? clock.elapsed());
    this.#process = { startedAt, touchedAt };
  }

  /** Records the traffic before the first change, once. */
  async #noteTraffic(): Promise<void> {
    const { journal, host, tried } = this.attempt;
    const service = this.service.name;
    if (this.purpose === 'manifest' && journal.trafficBefore(service) === undefined) {
      const before = await trafficBefore(this.service, this.attempt);
      if (before !== undefined) await journal.append({ kind: 'traffic', service, before });
    }
    tried.begins(service, host.clock.now());
  }

  /** Whether good requests can take the place of `healthyFor` after a reload. */
  get #trustsTraffic(): boolean {
    return this.purpose === 'manifest' && this.service.health?.provedByTraffic === true;
  }

  /** Throws StepFailed if the service's traffic is already certain to be worse. */
  async whileHealthy(since: number, ms: number): Promise<boolean> {
    const { name } = this.service;
    if (this.purpose === 'manifest') refuseWorse(name, this.attempt, since);
    if (this.attempt.drains.phases.isHeld(name)) {
      // Held requests don't wait for `healthyFor`, but a version that fails its rehearsal must not get them.
      await this.#rehearseEarly(since);
      releaseRequests(name, this.attempt);
    }
    // A new process has to show that it stays up, which requests can't prove.
    if (this.#trustsTraffic && (await this.#fateOfProcess()) === 'kept') {
      this.#evidence.collect(since);
      await this.#rehearseEarly(since);
      if (this.#isRehearsed) return true;
    }
    const rules = gateRules(this.attempt.journal.begin.gate);
    await this.#evidence.wait(ms, rules);
    return this.#evidence.proof(rules) !== undefined;
  }

  async #rehearseEarly(healthySince: number): Promise<void> {
    const { host, signals, journal } = this.attempt;
    if (this.#rehearsal !== undefined || journal.oldAnswers(this.service.name) === undefined) return;
    await host.clock.sleep(Math.max(0, healthySince + oldWorkersMs - host.clock.elapsed()), signals.wakes);
    this.#rehearsal = await rehearse(this.service, this.attempt);
  }

  /** Whether a rehearsal after a reload has passed, and no requests are expected that could show more. */
  get #isRehearsed(): boolean {
    const { journal } = this.attempt;
    const before = journal.trafficBefore(this.service.name);
    return (
      this.#rehearsal?.found !== undefined &&
      before !== undefined &&
      isIdle(before, gateRules(journal.begin.gate))
    );
  }

  /** The service changed and has been healthy since then. Throws StepError if its traffic got worse. */
  async passed(healthySince: number | undefined): Promise<void> {
    const isReplaced = (await this.#fateOfProcess()) === 'replaced';
    if (isReplaced) this.#reportGap(healthySince);
    const isRestarted = isReplaced || this.#wasDown;
    this.#isRestarted = isRestarted;
    const isRehearsed = this.#isRehearsed && !isReplaced;
    if (this.purpose === 'manifest') this.#rehearsal ??= await rehearse(this.service, this.attempt);
    const { journal, drains, backgroundUpdates } = this.attempt;
    const { name, drain } = this.service;
    const wasDrained = journal.draining().includes(name) || (this.wasRefused && drains.has(name));
    if (this.wasRefused) drains.trust(name);
    await this.over();
    // For changed members and repairs there is nothing to compare: the configuration is the same.
    if (this.purpose !== 'manifest') return;
    if (drain?.handOver === undefined) await backgroundUpdates?.enter(name, 'observed');
    if (wasDrained) await waitForReturn(this.service, this.attempt);
    const change = {
      isRestarted: isRestarted || this.followsRestart,
      isRehearsed,
      usedSince: wasDrained ? undefined : healthySince,
      evidence: this.#evidence,
    };
    this.#observed = await observe(this.service, this.attempt, change);
  }

  /** What was seen of a change that passed. */
  seen(): ServiceEvidence__Output {
    const seen = {
      isRestarted: this.#isRestarted,
      rehearsal: this.#rehearsal ?? {},
      observed: this.#observed,
    };
    return gateSummaryOf(this.service, seen, this.attempt);
  }

  /** The node had the service, but no process of it: it had crashed, or was stopped. The new one is slow at first. */
  get #wasDown(): boolean {
    const { services } = this.attempt.host.state.current;
    return this.#process?.startedAt === null && services.some(({ name }) => name === this.service.name);
  }

  /** What became of the old process; undefined if there was none, or is none now. */
  async #fateOfProcess(): Promise<'kept' | 'replaced' | undefined> {
    const before = this.#process?.startedAt ?? null;
    if (before === null) return undefined;
    const { startedAt } = await this.attempt.host.supervisor.status(this.service.process);
    if (startedAt === null) return undefined;
    // systemd computes start times from two clocks, so they can differ by a millisecond.
    return Math.abs(startedAt - before) >= 100 ? 'replaced' : 'kept';
  }

  /** Reports how long a service that was restarted without draining may have been unavailable. */
  #reportGap(healthySince: number | undefined): void {
    const { name } = this.service;
    const { drains, progress } = this.attempt;
    const before = this.#process;
    if (before === undefined || healthySince === undefined || drains.has(name) || this.#isGuarded) return;
    const gap = formatDuration(Math.max(0, healthySince - before.touchedAt));
    const text = `restarted without draining; unavailable for at most ${gap}`;
    progress.event(name, 'health', 'output', text);
  }

  /** The service's change is complete. */
  async over(): Promise<void> {
    // A follower drains nothing, and must not end the drain of a rollback.
    if (this.attempt.backgroundUpdates === undefined) return;
    await undrainService(this.service.name, this.attempt);
    await endSurge(this.service.name, this.attempt);
  }

  /** The change has ended, whatever its result. */
  close(): void {
    this.#evidence.close();
  }
}
