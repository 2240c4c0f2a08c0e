import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { coded, type Logger, redactTexts } from '@shoal/common';
import type { TrafficReader } from '../../observe/traffic/window.js';
import type { SecretStore } from '../../trust/secrets/secret-store.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { Progress } from '../context/progress.js';
import { attemptSignals, Interrupted, neverSuperseded, Superseded, unlessFor } from '../context/signals.js';
import type { Drains } from '../drain/drains.js';
import { RolledBackIntervals } from '../gate/rolled-back-intervals.js';
import type { TemplateFacts } from '../model/facts.js';
import type { Outcome, Purpose } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import { type Failure, isInForce } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import type { NodeTasks } from '../tasks/node-tasks.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import { forgetMissingClaims, recordClaims } from '../written/claims.js';
import { withoutDigests, withWritten } from '../written/written-files.js';
import { runAttempt } from './attempt.js';
import type { AttemptContext } from './attempt-context.js';
import { AttemptProgress } from './attempt-progress.js';
import { AttemptRendering } from './attempt-rendering.js';
import { BackgroundUpdates } from './background-updates.js';
import { cleanUpAfter } from './clean-up.js';
import { type AttemptBegin, confidentialServices, Journal, triggerOf } from './journal.js';
import { keepMigrated } from './keep-migrated.js';
import { keepOutAgain, releaseKeptOut } from './kept-out.js';
import { limitRollback, mixManifests, runningMix, withKept } from './kept-version.js';
import { newState } from './new-state.js';
import { ObservedChanges } from './observed-changes.js';
import { waitForOrphan } from './orphan.js';
import { rediscoverServices } from './rediscover.js';
import { isLater } from './selection.js';
import { runSideAttempt } from './side-attempt.js';
import { undoAttempt } from './undo.js';

/** The parts of the converger that attempts use. */
export interface AttemptsOptions {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly rendering: HostRendering;
  /** Receives what an attempt applied. */
  readonly inForce: RenderedInForce;
  /** Receives each outcome first. */
  readonly ended: (purpose: Purpose, outcome: Outcome) => void;
  readonly drains: Drains;
  readonly checkDrain: AttemptContext['checkDrain'];
  readonly tasks: NodeTasks;
  readonly ahead: AttemptContext['ahead'];
  readonly watcher: ServiceWatcher;
  readonly traffic: TrafficReader;
  readonly facts: () => TemplateFacts;
  readonly progress: Progress;
  readonly stop: AgentStop;
  readonly listener: Pick<ConvergeListener, 'observedChanged'>;
  readonly logger: Logger;
}

/** After this many resumes, the attempt itself is probably what kills the agent or the host. */
const mostResumes = 5;

/**
 * Runs attempts to change this host, each until its outcome is on disk. `superseded` aborts when another
 * manifest is requested.
 */
export class Attempts {
  readonly backgroundUpdates: BackgroundUpdates;
  readonly #options: AttemptsOptions;
  readonly #tried = new RolledBackIntervals();

  constructor(options: AttemptsOptions) {
    this.#options = options;
    this.backgroundUpdates = new BackgroundUpdates({
      ...options,
      sideAttempt: (...given) => this.#sideAttempt(...given),
    });
  }

  async begin(given: Omit<AttemptBegin, 'id'>, superseded: AbortSignal): Promise<Outcome> {
    const { progress, ended, supply, host } = this.#options;
    const limited = limitRollback(given, host.state.current);
    if (limited && host.state.current.manifest === null) {
      await host.state.remember({ failed: limited.failed });
      return { kind: 'failed', failure: limited.failed.failure };
    }
    const begin = {
      ...given,
      ...(limited && { later: limited.later }),
      id: randomUUID(),
      at: host.clock.now(),
    };
    progress.enter('converging', begin.hash);
    const outcome = await this.#begin(begin, superseded);
    ended(begin.purpose, outcome);
    supply.attemptEnded(begin.purpose, outcome);
    return outcome;
  }

  /** Resumes the attempt or rollback that an earlier agent left unfinished. */
  async resume(journal: Journal, superseded: AbortSignal): Promise<Outcome> {
    const { progress, ended, supply, logger } = this.#options;
    const { revision, hash, purpose } = journal.begin;
    const undoing = journal.failure() !== undefined;
    logger.warn({ revision, undoing }, 'resuming an interrupted attempt');
    progress.enter(undoing ? 'undoing' : 'converging', hash);
    const outcome = await this.#resume(journal, superseded);
    ended(purpose, outcome);
    supply.attemptEnded(purpose, outcome);
    return outcome;
  }

  async #begin(begin: AttemptBegin, superseded: AbortSignal): Promise<Outcome> {
    const { secrets, host } = this.#options;
    let journal: Journal;
    try {
      // Resuming an attempt also needs the values of its secrets.
      await secrets.save();
      journal = await this.#createJournal(host.paths.attempt, begin);
    } catch (thrown) {
      const { failure } = StepFailed.of('', 'begin', thrown);
      return this.#endFailed(begin, { ...failure, undone: true, untouched: true });
    }
    return this.#run(journal, superseded);
  }

  #createJournal(directory: string, begin: AttemptBegin): Promise<Journal> {
    const { secrets, host } = this.#options;
    const services = confidentialServices(begin.manifest, host.state.current.services);
    return Journal.create(directory, begin, { encryption: secrets, services });
  }

  async #sideAttempt(service: RenderedService, all: Rendering, superseded: AbortSignal): Promise<Outcome> {
    const { host, watcher, supply, ended, stop, logger } = this.#options;
    const { manifest, running } = host.state.current;
    if (manifest === null || running === null || stop.stopping.aborted) return { kind: 'interrupted' };
    const begin = { purpose: 'facts', ...running, manifest, id: randomUUID(), at: host.clock.now() } as const;
    const journal = await this.#createJournal(join(host.paths.sideAttempts, service.name), begin);
    const attempt = {
      ...this.#contextOf(journal, superseded),
      trigger: 'in-place' as const,
      backgroundUpdates: undefined,
      tried: new RolledBackIntervals(),
    };
    const outcome = await runSideAttempt(service, all, attempt, logger);
    const inForce = host.state.current.services.find(({ name }) => name === service.name);
    if (inForce !== undefined) await watcher.replace(inForce);
    ended('facts', outcome);
    supply.applied([service], 'facts', outcome);
    return outcome;
  }

  async #resume(journal: Journal, superseded: AbortSignal): Promise<Outcome> {
    const { host, stop } = this.#options;
    this.backgroundUpdates.attach(this.#contextOf(journal, superseded));
    for (const command of journal.commands()) await waitForOrphan(command, host.clock, stop.stopping);
    if (stop.stopping.aborted) return interrupted(journal);
    if (journal.failure() === undefined && journal.timesResumed() >= mostResumes) {
      return this.#rollBack(journal, interruptedTooOften(journal), superseded);
    }
    await journal.append({ kind: 'resumed' }).catch(() => {});
    return this.#run(journal, superseded);
  }

  async #run(journal: Journal, superseded: AbortSignal): Promise<Outcome> {
    for (const { service } of journal.begun()) this.#tried.begins(service, 0);
    const known = journal.failure();
    if (known !== undefined) return this.#rollBack(journal, known, superseded);
    try {
      await this.#apply(this.#contextOf(journal, superseded));
      return { kind: 'done' };
    } catch (thrown) {
      if (thrown instanceof Interrupted) return interrupted(journal);
      if (thrown instanceof Superseded) return this.#rollBack(journal, abandoned, superseded);
      const { failure } = StepFailed.of('', 'commit', thrown);
      return this.#rollBack(journal, { ...failure, undone: false }, superseded);
    }
  }

  async #apply(attempt: AttemptContext): Promise<void> {
    const { rendering, inForce, supply, logger } = this.#options;
    const { journal, host, tried } = attempt;
    const { begin } = journal;
    await this.#recallWritten();
    await releaseKeptOut(attempt);
    const { manifest: present } = host.state.current;
    const limited = begin.later && limitRollback(begin, host.state.current);
    const manifest =
      limited && present ? mixManifests(present, begin.manifest, limited.later) : begin.manifest;
    const held = await AttemptRendering.create(manifest, rendering);
    await rediscoverServices(held.current.services, attempt);
    supply.applying(held.current.services);
    this.backgroundUpdates.attach(attempt, held);
    const evidence = redactTexts(await runAttempt(held, attempt, this.backgroundUpdates), attempt.redactor());
    const error = await this.backgroundUpdates.detach();
    if (error !== undefined) throw error;
    const before = host.state.current;
    const applied = held.current.services.filter((service) => !isLater(service, begin));
    const written = withWritten(before.written ?? {}, applied, attempt.redactor());
    const kept = limited && { ...runningMix(manifest), kept: limited.kept, failed: limited.failed };
    const state = { ...newState(begin, held.current, before), written, ...kept };
    await host.state.update(begin.purpose === 'manifest' ? { ...state, evidence } : state);
    tried.succeeded(host.clock.now(), begin.revision < (before.running?.revision ?? 0));
    inForce.set(held.current.services);
    await cleanUpAfter(journal, logger);
  }

  /** An earlier version of the agent didn't record what it wrote, so that is rendered again. */
  async #recallWritten(): Promise<void> {
    const { host, rendering, secrets } = this.#options;
    const before = host.state.current;
    if (before.written !== undefined || before.manifest === null) return;
    const services = (await rendering.render(before.manifest).catch(() => undefined))?.services ?? [];
    for (const { name, steps } of services) await recordClaims(name, steps, host);
    const paths = withoutDigests(withWritten({}, services, secrets.redactor));
    const same = services.filter((service) => isInForce(service, before));
    await host.state.update({ written: withWritten(paths, same, secrets.redactor) });
  }

  async #rollBack(journal: Journal, failure: Failure, superseded: AbortSignal): Promise<Outcome> {
    const attempt = this.#contextOf(journal, neverSuperseded);
    const { host, signals, progress, tried } = attempt;
    if (failure.superseded === true) progress.event('', supersededStep, 'output', failure.message);
    if (this.backgroundUpdates.rendering === undefined) this.backgroundUpdates.attach(attempt);
    await keepMigrated(failure, attempt, this.#options.rendering);
    await keepOutAgain(attempt);
    // A change of members has no result to report, and the next one must not wait for an unhealthy service.
    const replaced =
      journal.begin.purpose === 'facts' ? undefined : unlessFor(host.state.current.running?.hash, superseded);
    const rolledBack = await undoAttempt(failure, attempt, replaced).catch((thrown: unknown) =>
      thrown instanceof Interrupted ? undefined : Promise.reject(thrown),
    );
    await this.backgroundUpdates.detach();
    if (rolledBack === undefined) return interrupted(journal);
    const untouched = rolledBack.undone && journal.begun().length === 0 && journal.removing().length === 0;
    const reported = untouched ? { ...rolledBack, untouched } : rolledBack;
    if (signals.ending.aborted) return interrupted(journal);
    tried.failed(host.clock.now());
    await forgetMissingClaims(host, false);
    const outcome = await this.#endFailed(journal.begin, reported);
    await journal.end(rolledBack.undone ? undefined : host.paths.unfinished);
    return outcome;
  }

  async #endFailed(begin: AttemptBegin, cause: Failure): Promise<Outcome> {
    const { host, logger } = this.#options;
    const { id, hash, revision, attempt = 0, purpose } = begin;
    const { kept } = host.state.current;
    const isPostponed = purpose === 'manifest' && cause.passing === true && cause.undone;
    const failure = kept && purpose === 'manifest' && !isPostponed ? withKept(cause, kept) : cause;
    // An abandoned attempt isn't a failure. Only a failed rollback has to be remembered.
    const isSuperseded = failure.superseded === true && failure.undone && !failure.rollbackFailure;
    const isRemembered = purpose === 'manifest' && !isSuperseded && !isPostponed;
    const failed = isRemembered ? { failed: { hash, revision, attempt, failure } } : {};
    const error = await host.state.remember({ ...failed, endedAttempt: id });
    if (error !== undefined) logger.error({ err: error }, 'the failure of the attempt could not be saved');
    if (isSuperseded) return { kind: 'superseded' };
    return { kind: isPostponed ? 'postponed' : 'failed', failure };
  }

  #contextOf(journal: Journal, superseded: AbortSignal): AttemptContext {
    const { host, drains, tasks, ahead, watcher, traffic, facts, progress, stop, listener } = this.#options;
    return {
      trigger: triggerOf(journal.begin),
      journal,
      host,
      signals: attemptSignals(stop, superseded),
      progress: new AttemptProgress(progress, journal.begin),
      watcher,
      backgroundUpdates: this.backgroundUpdates,
      drains,
      checkDrain: this.#options.checkDrain,
      tasks,
      ahead,
      traffic,
      tried: this.#tried,
      supply: this.#options.supply.services,
      observed: new ObservedChanges(host.state, listener, journal.begin.manifest),
      redactor: () => this.#options.secrets.redactor,
      facts,
    };
  }
}

/** Name of an abandoned attempt in events and failures. */
const supersededStep = 'superseded';

const abandoned: Failure = {
  service: '',
  step: supersededStep,
  ...coded('abandoned', {}),
  output: '',
  undone: false,
  superseded: true,
};

async function interrupted(journal: Journal): Promise<Outcome> {
  await journal.close();
  return { kind: 'interrupted' };
}

function interruptedTooOften(journal: Journal): Failure {
  const last = journal.begun().at(-1);
  const text = coded('interrupted-too-often', { times: journal.timesResumed() + 1 });
  return { service: last?.service ?? '', step: last?.step ?? 'begin', ...text, output: '', undone: false };
}
