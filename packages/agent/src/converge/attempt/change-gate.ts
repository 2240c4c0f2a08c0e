import type { ServiceEvidence__Output } from '@shoal/common';
import { formatDuration, gateRules, isIdle, kindOfService } from '@shoal/common';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { isInForce } from '../model/state.js';
import type { RehearsalResult } from '../rehearsal/compare.js';
import type { AttemptContext } from './attempt-context.js';
import { waitForReturn } from './drain.js';
import { awaitFirstAnswer } from './first-answer.js';
import type { BetweenChecks } from './gate.js';
import { passGate } from './gate.js';
import { gateSummaryOf } from './gate-summary.js';
import { releaseRequests } from './hold.js';
import type { OldAnswers } from './journal.js';
import type { HealthyChange, ObservedTraffic } from './observe.js';
import { observe, refuseWorse, trafficBefore } from './observe.js';
import { observeCommand } from './observe-command.js';
import { noteOldAnswers, rehearsalOf, rehearse } from './rehearse.js';
import { TrafficEvidence } from './traffic-evidence.js';

/** After a reload, old workers may accept connections for this long, milliseconds. */
const oldWorkersMs = 200;

/** Judges one service's change: by its health, by a rehearsal, and by its traffic before and after. Must be closed. */
export class ChangeGate implements BetweenChecks {
  readonly #latest: () => RenderedService;
  readonly #attempt: AttemptContext;
  /** For changed members and repairs there is nothing to compare: the configuration is the same. */
  #compares = false;
  readonly #evidence: TrafficEvidence;
  /** What was known when the service passed its health check. */
  #healthy: (Omit<HealthyChange, 'evidence'> & { readonly wasDrained: boolean }) | undefined;
  /** By `Clock.elapsed`. */
  readonly #begunAt: number;
  #preparedMs: number | undefined;
  #rehearsal: RehearsalResult | undefined;
  #observed: ObservedTraffic | undefined;
  /**
   * The old process: when it started (milliseconds since the epoch), and when it was last certainly available
   * (`Clock.elapsed`).
   */
  #process: { readonly startedAt: number | null; readonly touchedAt: number } | undefined;

  constructor(latest: () => RenderedService, attempt: AttemptContext) {
    this.#latest = latest;
    this.#attempt = attempt;
    this.#begunAt = attempt.host.clock.elapsed();
    this.#evidence = new TrafficEvidence(latest(), attempt);
  }

  get #service(): RenderedService {
    return this.#latest();
  }

  /** An earlier attempt has refused and kept its version. So it is judged again, even if nothing changes. */
  get wasRefused(): boolean {
    const { kept } = this.#attempt.host.state.current;
    return this.#compares && kept?.refused.includes(this.#service.name) === true;
  }

  /** Has the change compared with the old version. A refused one that stays is compared with the one before it. */
  async compare(): Promise<void> {
    const { journal, host } = this.#attempt;
    const service = this.#service.name;
    this.#compares = true;
    if (!this.wasRefused || !isInForce(this.#service, host.state.current)) return;
    const answers = host.state.current.kept?.answers?.[service] as OldAnswers | undefined;
    if (answers && rehearsalOf(this.#service, this.#attempt))
      await journal.append({ kind: 'answers', service, answers });
    await this.#noteTraffic();
  }

  /** Records how the old version works. Call it before each step that may change that. */
  async baseline(step: RenderedStep): Promise<void> {
    const { journal, host } = this.#attempt;
    // An earlier agent may have made the change.
    const isFirst = !journal.hasBegunProcess(this.#service.name);
    this.#preparedMs ??= isFirst ? Math.floor(host.clock.elapsed() - this.#begunAt) : 0;
    await this.#noteProcess(step);
    await this.#noteTraffic();
    if (this.#compares) await noteOldAnswers(this.#service, this.#attempt);
    if (this.#trustsTraffic) this.#evidence.expect();
  }

  /** A package or service step may stop the process, so this is the last time that it certainly answered. */
  async #noteProcess(step: RenderedStep): Promise<void> {
    const { clock, supervisor } = this.#attempt.host;
    const { startedAt } = this.#process ?? (await supervisor.status(this.#service.process));
    const touches = step.type === 'service' || step.type === 'package';
    const touchedAt = touches ? clock.elapsed() : (this.#process?.touchedAt ?? clock.elapsed());
    this.#process = { startedAt, touchedAt };
  }

  /** Records the traffic before the first change, once. */
  async #noteTraffic(): Promise<void> {
    const { journal, host, tried } = this.#attempt;
    const service = this.#service.name;
    if (this.#compares && journal.trafficBefore(service) === undefined) {
      const before = await trafficBefore(this.#service, this.#attempt);
      if (before !== undefined) await journal.append({ kind: 'traffic', service, before });
    }
    tried.begins(service, host.clock.now());
  }

  /** Whether good requests can take the place of `healthyFor` after a reload. */
  get #trustsTraffic(): boolean {
    return this.#compares && this.#service.health?.provedByTraffic === true;
  }

  /** Throws StepFailed if the service's traffic is already certain to be worse. */
  async whileHealthy(since: number, ms: number): Promise<boolean> {
    const { name } = this.#service;
    if (this.#compares) refuseWorse(name, this.#attempt, since);
    if (this.#attempt.drains.phases.isHeld(name)) {
      // Held requests don't wait for `healthyFor`, but a version that fails its rehearsal must not get them.
      await this.#rehearseEarly(since);
      releaseRequests(name, this.#attempt);
    }
    // A new process has to show that it stays up, which requests can't prove.
    if (this.#trustsTraffic && (await this.#fateOfProcess()) === 'kept') {
      this.#evidence.collect(since);
      await this.#rehearseEarly(since);
      if (this.#isRehearsed) return true;
    }
    const rules = gateRules(this.#attempt.journal.begin.gate);
    await this.#evidence.wait(ms, rules);
    return (await this.#evidence.proof(rules)) !== undefined;
  }

  async #rehearseEarly(healthySince: number): Promise<void> {
    const { host, signals, journal } = this.#attempt;
    if (this.#rehearsal !== undefined || journal.oldAnswers(this.#service.name) === undefined) return;
    await host.clock.sleep(Math.max(0, healthySince + oldWorkersMs - host.clock.elapsed()), signals.wakes);
    this.#rehearsal = await rehearse(this.#service, this.#attempt);
  }

  /** Whether a rehearsal after a reload has passed, and no requests are expected that could show more. */
  get #isRehearsed(): boolean {
    const { journal } = this.#attempt;
    const before = journal.trafficBefore(this.#service.name);
    return (
      this.#rehearsal?.found !== undefined &&
      before !== undefined &&
      isIdle(before, gateRules(journal.begin.gate))
    );
  }

  /** Waits until the service is healthy. `isGuarded`: its clients were elsewhere meanwhile. Throws StepError or StepFailed. */
  async health(isGuarded: boolean): Promise<void> {
    const { journal, drains, watcher } = this.#attempt;
    const { name } = this.#service;
    watcher.changing(name);
    const since = await passGate(this.#gated(), this.#attempt, this);
    await awaitFirstAnswer(this.#service, this.#attempt);
    const isReplaced = (await this.#fateOfProcess()) === 'replaced';
    if (isReplaced && !isGuarded) this.#reportGap(since);
    const wasDrained = journal.draining().includes(name) || (this.wasRefused && drains.has(name));
    this.#healthy = {
      isRestarted: isReplaced || this.#wasDown,
      isRehearsed: this.#isRehearsed && !isReplaced,
      usedSince: wasDrained ? undefined : since,
      wasDrained,
    };
  }

  /** A load balancer that took new members without a reload needs only one good check. Other nodes' drains wait for it. */
  #gated(): RenderedService {
    const { journal } = this.#attempt;
    const { name, health } = this.#service;
    const isBalancer = journal.begin.manifest.services.some(
      (one) => one.name === name && kindOfService(one) === 'load-balancer',
    );
    const isBrief = this.#attempt.rules.isUpdate && isBalancer && !journal.hasBegunProcess(name);
    return isBrief && health ? { ...this.#service, health: { ...health, healthyForMs: 0 } } : this.#service;
  }

  /** Throws StepFailed if the service answers worse than before. */
  async rehearse(): Promise<void> {
    this.#rehearsal ??= await rehearse(this.#service, this.#attempt);
    if (this.wasRefused) this.#attempt.drains.trust(this.#service.name);
  }

  /** Throws StepError if the released service's traffic gets worse. */
  async observe(): Promise<void> {
    if (this.#healthy === undefined) return;
    const { wasDrained, ...healthy } = this.#healthy;
    if (wasDrained) await waitForReturn(this.#service, this.#attempt);
    const change = { ...healthy, evidence: this.#evidence };
    this.#observed = await observe(this.#service, this.#attempt, change);
    if (this.#observed === undefined) await observeCommand(this.#service, this.#attempt);
  }

  /** What was seen of a change that passed. */
  seen(): ServiceEvidence__Output {
    const seen = {
      isRestarted: this.#healthy?.isRestarted ?? false,
      rehearsal: this.#rehearsal ?? {},
      observed: this.#observed,
      preparedMs: this.#preparedMs,
    };
    return gateSummaryOf(this.#service, seen, this.#attempt);
  }

  /** The node had the service, but no process of it: it had crashed, or was stopped. The new one is slow at first. */
  get #wasDown(): boolean {
    const { services } = this.#attempt.host.state.current;
    return this.#process?.startedAt === null && services.some(({ name }) => name === this.#service.name);
  }

  /** What became of the old process; undefined if there was none, or is none now. */
  async #fateOfProcess(): Promise<'kept' | 'replaced' | undefined> {
    const before = this.#process?.startedAt ?? null;
    if (before === null) return undefined;
    const { startedAt } = await this.#attempt.host.supervisor.status(this.#service.process);
    if (startedAt === null) return undefined;
    // systemd computes start times from two clocks, so they can differ by a millisecond.
    return Math.abs(startedAt - before) >= 100 ? 'replaced' : 'kept';
  }

  /** Reports how long a service that was restarted without draining may have been unavailable. */
  #reportGap(healthySince: number | undefined): void {
    const { name } = this.#service;
    const { drains, progress } = this.#attempt;
    const before = this.#process;
    if (before === undefined || healthySince === undefined || drains.has(name)) return;
    const gap = formatDuration(Math.max(0, healthySince - before.touchedAt));
    const text = `restarted without draining; unavailable for at most ${gap}`;
    progress.event(name, 'health', 'output', text);
  }

  close(): void {
    this.#evidence.close();
  }
}
