import { randomUUID } from 'node:crypto';
import type { SecretStore } from '../../trust/secrets/secret-store.js';
import type { AgentStop } from '../context/agent-stop.js';
import type { Progress } from '../context/progress.js';
import { attemptSignals } from '../context/signals.js';
import { RolledBackIntervals } from '../gate/rolled-back-intervals.js';
import { failedAfter } from '../model/failures.js';
import type { Outcome } from '../model/outcome.js';
import { StepFailed } from '../model/step-failed.js';
import type { Rendering } from '../render/host-rendering.js';
import type { RenderingCache } from '../render/rendering-cache.js';
import { HostLocks } from '../workers/host-locks.js';
import { Reservations } from '../workers/reservations.js';
import type { ServiceWorker } from '../workers/service-worker.js';
import type { AttemptContext } from './attempt-context.js';
import { AttemptProgress } from './attempt-progress.js';
import { AttemptRendering } from './attempt-rendering.js';
import type { ConcludeDeps } from './conclude.js';
import { conclude, concludeLeft, endFailed, unexpectedFailure } from './conclude.js';
import { joinUpdate } from './join-update.js';
import type { AttemptBegin } from './journal.js';
import { confidentialServices, Journal, rulesOf } from './journal.js';
import { limitRollback } from './kept-version.js';
import { journalDirectory } from './left-journals.js';
import { Scope, type ScopeDeps } from './scope.js';
import type { SettleDeps } from './settle.js';
import { settle } from './settle.js';

/** The parts of the converger that attempts use. */
export interface AttemptsOptions
  extends ConcludeDeps,
    SettleDeps,
    Pick<ScopeDeps, 'offered'>,
    Pick<AttemptContext, 'drains' | 'checkDrain' | 'calls' | 'tasks' | 'ahead' | 'traffic' | 'facts'> {
  readonly secrets: SecretStore;
  readonly renderings: RenderingCache;
  readonly progress: Progress;
  readonly stop: AgentStop;
}

type Parts = Omit<AttemptContext, 'journal'>;

/**
 * Gives attempts their workers and their journals. An attempt with a `service` must be begun by that service's worker,
 * any other by the loop. `superseded` aborts when a manifest replaces it.
 */
export class Attempts {
  readonly #options: AttemptsOptions;
  readonly #tried = new RolledBackIntervals();
  readonly locks: HostLocks = new HostLocks();
  readonly #running = new Set<AttemptContext>();
  readonly #revisions = new Set<Parts>();

  constructor(options: AttemptsOptions) {
    this.#options = options;
  }

  get appliesRevision(): boolean {
    return this.#revisions.size > 0;
  }

  /** Whether a revision has the service's worker. */
  isInRevision(service: string): boolean {
    return [...this.#revisions].some(({ workers }) => workers.has(service));
  }

  /** `rendered`: what to apply; default: a new rendering. */
  async begin(
    given: Omit<AttemptBegin, 'id'>,
    superseded: AbortSignal,
    rendered?: Rendering,
  ): Promise<Outcome> {
    const { host } = this.#options;
    const limited = limitRollback(given, host.state.current);
    if (limited && host.state.current.manifest === null) {
      await host.state.remember((state) => ({
        failed: failedAfter(state, (name) => given.changes?.includes(name) === true, limited.failed),
      }));
      return { kind: 'failed', failure: limited.failed.failure };
    }
    const begin = { ...given, ...(limited && { later: limited.later }), id: randomUUID() };
    return this.#withWorkers(begin, undefined, this.#partsOf(begin, superseded), async (parts) => {
      let journal: Journal;
      try {
        journal = await this.#createJournal({ ...begin, at: host.clock.now() });
      } catch (thrown) {
        const { failure } = StepFailed.of('', 'begin', thrown);
        return endFailed(begin, parts.scope, { ...failure, undone: true, untouched: true }, this.#options);
      }
      return this.#run({ ...parts, journal }, (attempt) => conclude(attempt, this.#options, rendered));
    });
  }

  /** Resumes the attempt or rollback that an earlier agent left unfinished. `changes`: those of a revision. */
  resume(journal: Journal, superseded: AbortSignal, changes?: readonly string[]): Promise<Outcome> {
    const { revision, service } = journal.begin;
    const undoing = journal.failure() !== undefined;
    this.#options.logger.warn({ revision, service, undoing }, 'resuming an interrupted attempt');
    return this.#withWorkers(
      journal.begin,
      journal,
      this.#partsOf(journal.begin, superseded, changes),
      (parts) => this.#run({ ...parts, journal }, (attempt) => concludeLeft(attempt, this.#options)),
    );
  }

  /** Updates a service as part of the attempt that has its files. Undefined if none has. */
  join({ name, mode }: ServiceWorker, superseded: AbortSignal): Promise<void> | undefined {
    const owner = [...this.#running].find(({ workers }) => workers.has(name));
    if (owner === undefined || mode === 'separate') return undefined;
    const { journal, rendering } = owner;
    const parts = this.#partsOf({ ...journal.begin, trigger: 'in-place' }, superseded);
    return joinUpdate(name, mode, owner, { ...parts, journal, rendering });
  }

  #run(attempt: AttemptContext, run: (attempt: AttemptContext) => Promise<Outcome>): Promise<Outcome> {
    this.#running.add(attempt);
    return run(attempt).finally(() => this.#running.delete(attempt));
  }

  #withWorkers(
    begin: AttemptBegin,
    left: Journal | undefined,
    parts: Parts,
    run: (parts: Parts) => Promise<Outcome>,
  ): Promise<Outcome> {
    const { progress } = this.#options;
    const { workers, signals, scope } = parts;
    const phase = left?.failure() ? 'undoing' : 'converging';
    if (begin.service !== undefined) {
      progress.begin(parts.progress, phase, begin.hash, undefined);
      return this.#runAndSettle(begin, parts, run).finally(() => progress.end(parts.progress));
    }
    progress.begin(parts.progress, phase, begin.hash, scope.changes);
    const isTouched = (name: string): boolean => left?.hasTouched(name) === true;
    const names = scope.changes;
    const isFree = names.every((name) => !this.#options.workers.of(name).isReserved);
    const supersede = (): void => this.#supersede(names);
    this.#revisions.add(parts);
    signals.superseded.addEventListener('abort', supersede);
    // A revision replaces the running changes of its services.
    this.#supersede(names);
    return workers.hold(names, isTouched, async () => {
      try {
        // The agent's stop may have left one of those changes to the next agent, which must finish it first.
        if (!isFree && left === undefined && signals.stopping.aborted) return { kind: 'interrupted' };
        return await this.#runAndSettle(begin, parts, run);
      } finally {
        this.#revisions.delete(parts);
        signals.superseded.removeEventListener('abort', supersede);
      }
    });
  }

  async #runAndSettle(
    begin: AttemptBegin,
    parts: Parts,
    run: (parts: Parts) => Promise<Outcome>,
  ): Promise<Outcome> {
    const { logger } = this.#options;
    // Even after an unexpected error, drained services must be released.
    const outcome = await run(parts).catch((thrown: unknown) => unexpectedFailure(thrown, logger));
    await parts.workers.withFiles(parts.workers.names, 'change', () =>
      settle(begin, outcome, parts, this.#options),
    );
    return outcome;
  }

  #supersede(services: readonly string[]): void {
    for (const name of services) this.#options.workers.of(name).supersede();
  }

  async #createJournal(begin: AttemptBegin): Promise<Journal> {
    const { secrets, host } = this.#options;
    // Resuming a revision also needs the values of its secrets.
    if (begin.service === undefined) await secrets.save();
    const services = confidentialServices(begin.manifest, host.state.current.services);
    return Journal.create(journalDirectory(begin, host.paths), begin, { encryption: secrets, services });
  }

  #partsOf(begin: AttemptBegin, superseded: AbortSignal, changes = begin.changes ?? []): Parts {
    const { host, offered, workers, progress, stop, supply, secrets } = this.#options;
    const rules = rulesOf(begin);
    const revisions = (): Parts[] => [...this.#revisions];
    return {
      ...this.#options,
      scope: new Scope(begin, changes, { state: host.state, offered }),
      rules,
      signals: attemptSignals(stop, superseded),
      progress: new AttemptProgress(progress, begin),
      workers: new Reservations(workers, rules.isInPlace ? undefined : begin.service),
      locks: this.locks,
      rendering: new AttemptRendering(this.#options),
      revisions,
      tried: this.#tried,
      supply: supply.services,
      redactor: () => secrets.redactor,
    };
  }
}
