import type { BackoffLimits, Logger, Manifest, Renames } from '@shoal/common';
import type { Attempts } from '../attempt/attempts.js';
import { unexpectedFailure } from '../attempt/conclude.js';
import type { Journal } from '../attempt/journal.js';
import { openLeftJournals } from '../attempt/left-journals.js';
import type { ServiceSupply } from '../certificates/service-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { Progress } from '../context/progress.js';
import { returnsToRunning } from '../context/signals.js';
import type { Encryption } from '../model/encryption.js';
import type { Outcome } from '../model/outcome.js';
import { differences, namesIn, type Part, type Request, union } from '../model/part.js';
import { renamesIn } from '../model/renames.js';
import type { ConvergeState } from '../model/state.js';
import type { Workers } from '../workers/workers.js';
import { PartOrder } from './part-order.js';
import { changesOf, effectOf, type PendingOffer, partsOf, replaces } from './pending-offer.js';
import { RetrySchedule, type ScheduledRetry } from './retry-schedule.js';
import type { ServiceUpdates } from './service-updates.js';

export interface LoopOptions {
  readonly host: Pick<HostAccess, 'state' | 'paths' | 'clock'>;
  readonly secrets: Encryption;
  readonly logger: Logger;
  readonly listener: Pick<ConvergeListener, 'reportChanged'>;
  readonly progress: Pick<Progress, 'endRevision'>;
  /** Waits between retries after temporary failures. Default: 5 s to 2 minutes. */
  readonly retry?: BackoffLimits | undefined;
  readonly attempts: Pick<Attempts, 'begin' | 'resume'>;
  readonly workers: Pick<Workers, 'of' | 'idle'>;
  readonly updates: Pick<ServiceUpdates, 'complete' | 'replaceExpired'>;
  readonly supply: Pick<ServiceSupply, 'withExpired'>;
  /** See `renameInForce`. */
  readonly rename: (renames: Renames) => Promise<void>;
  /** Called while no part is applied. `hasApplied`: one has succeeded since the last call. */
  readonly cleanUp: (hasApplied: boolean) => Promise<void>;
  readonly reportRetry: (part: Request, retry: ScheduledRetry) => void;
}

/** A part from its first attempt to its outcome. */
interface Lane {
  readonly part: Request;
  /** No other lane has these services. */
  readonly changes: readonly string[];
  readonly retries: RetrySchedule;
  readonly superseded: AbortController;
  /** False: it waits for a retry. */
  isRunning: boolean;
}

/**
 * Applies the parts of the latest offer side by side, each as soon as no earlier attempt has its services, or others that
 * they depend on. Jobs for the whole node, such as cleanups, run while no part does. Everything else is for the workers.
 */
export class ConvergeLoop {
  readonly #options: LoopOptions;
  /** The attempts of an earlier agent. */
  #left: Journal[] = [];
  #lastOffer: PendingOffer | undefined;
  /** Those of the last offer, in the order of `PartOrder`. */
  #parts: readonly Part[] = [];
  #pending = new Set<Part>();
  readonly #lanes = new Set<Lane>();
  /** They have succeeded, but members may have changed meanwhile, so the services are rendered once more. */
  readonly #completing = new Set<Lane>();
  readonly #jobs: (() => Promise<unknown>)[] = [];
  /** While it runs, no part starts. */
  #job: Promise<void> | undefined;
  readonly #tasks = new Set<Promise<void>>();
  #hasApplied = false;
  #isStarted = false;
  #stopped = false;

  constructor(options: LoopOptions) {
    this.#options = options;
  }

  /** Reads the unfinished attempts of an earlier agent. */
  async open(): Promise<readonly Journal[]> {
    this.#left = await openLeftJournals(this.#options);
    for (const journal of this.#left)
      if (journal.begin.service === undefined)
        this.#addLane(journal.begin, changesIn(journal, this.#options.host.state.current));
    return this.#left;
  }

  /** Resumes those attempts, and then takes offers. */
  start(): void {
    const { workers, attempts, logger } = this.#options;
    this.#supersede();
    for (const journal of this.#left) {
      const { service = '' } = journal.begin;
      const lane = [...this.#lanes].find(({ part }) => part === journal.begin);
      if (lane) this.#runLane(lane, () => attempts.resume(journal, lane.superseded.signal, lane.changes));
      else
        void workers
          .of(service)
          .run((superseded) => attempts.resume(journal, superseded))
          .catch((err: unknown) => logger.error({ err, service }, 'resuming failed unexpectedly'));
    }
    this.#isStarted = true;
    this.#run();
  }

  offer(offer: PendingOffer): void {
    const { host, listener } = this.#options;
    this.#lastOffer = offer;
    const state = host.state.current;
    const busy = [...this.#lanes].flatMap(({ changes }) => changes);
    this.#parts = new PartOrder(offer, state).sort(partsOf(offer, state, busy));
    this.#pending = new Set(this.#parts);
    this.#supersede();
    this.tidy();
    listener.reportChanged();
  }

  /** The last offer since the agent started. */
  get lastOffer(): PendingOffer | undefined {
    return this.#lastOffer;
  }

  /** Has `cleanUp` called soon. */
  tidy(): void {
    if (this.#jobs.length === 0) this.#jobs.push(async () => {});
    this.#run();
  }

  /** Runs the job when no part is applied. */
  enqueue(job: () => Promise<unknown>): void {
    this.#jobs.push(job);
    this.#run();
  }

  /** Like `enqueue`, and resolves with the job's result. */
  runJob<T>(job: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => this.enqueue(() => job().then(resolve, reject)));
  }

  /** Number of the last offer; 0: none. It counts as processed at once, because `changing` shows what is left to do. */
  get processedAttempt(): number {
    return this.#lastOffer?.attempt ?? 0;
  }

  get isBusy(): boolean {
    return this.#pending.size + this.#lanes.size + this.#completing.size > 0;
  }

  /** The content hash that the parts lead to; undefined if none runs or waits. */
  get awaits(): string | undefined {
    if (this.#pending.size + this.#lanes.size === 0) return undefined;
    return this.#lastOffer?.hash ?? [...this.#lanes].at(-1)?.part.hash;
  }

  /** The services whose change runs or waits. */
  get changing(): readonly string[] {
    const state = this.#options.host.state.current;
    const due = [...this.#pending].filter((part) => effectOf(part, state) === 'apply');
    const begun = [...this.#lanes, ...this.#completing].map(({ changes }) => changes);
    return union(...begun, ...due.map((part) => changesOf(part, state)));
  }

  /** The attempts that are retried because their failure is temporary. */
  get postponed(): readonly (ScheduledRetry & Pick<Lane, 'changes'>)[] {
    return [...this.#lanes].flatMap(({ retries: { current }, changes }) =>
      current ? { ...current, changes } : [],
    );
  }

  /** The manifests of which something may still be applied. */
  get manifests(): readonly (Manifest | undefined)[] {
    return [this.#lastOffer?.manifest, ...[...this.#lanes].map(({ part }) => part.manifest)];
  }

  /** Starts nothing new, and resolves when all attempts, jobs and workers have ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#tasks);
    for (const lane of this.#lanes) this.#remove(lane);
    await this.#options.workers.idle();
    for (const journal of this.#left) await journal.close();
  }

  /** Ends the attempts that the last offer replaces. */
  #supersede(): void {
    const state = this.#options.host.state.current;
    for (const lane of this.#lanes) {
      const part = [...this.#pending].find((one) => replaces(one, lane, state));
      if (part === undefined) continue;
      const isReturn = !differences(part.manifest, state.manifest).some((name) =>
        part.services.includes(name),
      );
      if (lane.isRunning) lane.superseded.abort(isReturn ? returnsToRunning : undefined);
      else this.#remove(lane);
    }
  }

  /** Starts whatever can start now. */
  #run(): void {
    if (!this.#isStarted || this.#stopped || this.#job !== undefined) return;
    for (const part of this.#pending) if (this.#job === undefined) this.#take(part);
    if (this.#job !== undefined) return;
    for (const lane of this.#lanes) if (lane.retries.take()) this.#runLane(lane, () => this.#attempt(lane));
    const job = [...this.#lanes].some(({ isRunning }) => isRunning) ? undefined : this.#jobs.shift();
    if (job === undefined) return;
    this.#runJob(async () => {
      await job();
      await this.#options.cleanUp(this.#hasApplied);
      this.#hasApplied = false;
    });
  }

  /** Deals with a part, unless it has to wait for an attempt. */
  #take(part: Part): void {
    const state = this.#options.host.state.current;
    const changes = changesOf(part, state);
    const rivals = [...this.#lanes].filter((lane) =>
      lane.changes.some((name) => part.services.includes(name)),
    );
    if (rivals.some((lane) => repeats(part, changes, lane))) {
      this.#pending.delete(part);
      return;
    }
    if (rivals.some(({ isRunning }) => isRunning)) return;
    for (const lane of rivals) this.#remove(lane);
    if (this.#renamesFirst(part)) return;
    const effect = effectOf(part, state);
    if (typeof effect === 'object') {
      this.#runJob(() => this.#note(part));
      return;
    }
    if (effect === 'apply' && this.#isHeldBack(part, changes)) return;
    this.#pending.delete(part);
    if (effect === 'ignore') return;
    const { services: _, ...request } = part;
    const lane = this.#addLane(request, changes);
    this.#runLane(lane, () => this.#attempt(lane));
  }

  /** Whether the part has to wait until its services have their new names. That begins once no attempt has them. */
  #renamesFirst({ manifest, services }: Part): boolean {
    const { manifest: inForce, running } = this.#options.host.state.current;
    const renames = [...renamesIn(running && inForce, manifest)].filter((names) =>
      names.some((name) => services.includes(name)),
    );
    if (renames.length === 0) return false;
    const isBusy = [...this.#lanes].some(({ changes }) =>
      renames.flat().some((name) => changes.includes(name)),
    );
    if (!isBusy) this.#runJob(() => this.#options.rename(new Map(renames)));
    return true;
  }

  /** A part only waits for lanes and for earlier parts, so two never wait for each other. */
  #isHeldBack(part: Part, changes: readonly string[]): boolean {
    if (this.#lastOffer === undefined) return false;
    const state = this.#options.host.state.current;
    const order = new PartOrder(this.#lastOffer, state);
    const follows = (others: readonly string[], isPostponed = false): boolean =>
      others.some((other) => changes.some((name) => order.follows(name, other, isPostponed)));
    const due = this.#parts
      .slice(0, this.#parts.indexOf(part))
      .filter((one) => this.#pending.has(one) && effectOf(one, state) === 'apply');
    return (
      [...this.#lanes].some((lane) => follows(lane.changes, !lane.isRunning)) ||
      due.some((one) => follows(changesOf(one, state)))
    );
  }

  /** Records a part that already runs. */
  async #note(part: Part): Promise<void> {
    const { host, logger } = this.#options;
    const err = await host.state.remember((state) => {
      const effect = effectOf(part, state);
      return typeof effect === 'object' ? effect : {};
    });
    if (err !== undefined) logger.warn({ err }, 'the revision could not be saved');
    this.#pending.delete(part);
  }

  #addLane(part: Request, changes: readonly string[]): Lane {
    const { host, retry } = this.#options;
    const retries = new RetrySchedule(host.clock, () => this.#run(), retry);
    const lane = { part, changes, retries, superseded: new AbortController(), isRunning: true };
    this.#lanes.add(lane);
    return lane;
  }

  #remove(lane: Lane): void {
    lane.retries.clear();
    this.#lanes.delete(lane);
  }

  async #attempt({ part, changes, superseded }: Lane): Promise<Outcome> {
    const { supply, updates, attempts } = this.#options;
    if (supply.withExpired().length > 0) {
      await updates.replaceExpired();
      if (this.#stopped) return { kind: 'interrupted' };
    }
    return attempts.begin({ ...part, purpose: 'manifest', changes }, superseded.signal);
  }

  #runLane(lane: Lane, attempt: () => Promise<Outcome>): void {
    lane.isRunning = true;
    const outcome = attempt().catch((thrown: unknown) => unexpectedFailure(thrown, this.#options.logger));
    void this.#track(outcome.then((one) => this.#ended(lane, one)));
  }

  async #ended(lane: Lane, outcome: Outcome): Promise<void> {
    const { progress, updates, reportRetry } = this.#options;
    progress.endRevision(lane.changes);
    lane.isRunning = false;
    if (outcome.kind === 'interrupted') return;
    if (outcome.kind === 'postponed' && !lane.superseded.signal.aborted)
      reportRetry(lane.part, lane.retries.failed(outcome.failure));
    else this.#remove(lane);
    if (outcome.kind === 'done') this.#completing.add(lane);
    // The part may also resolve earlier failures of services that it didn't have to change.
    const own = this.#parts.filter(({ services }) => lane.changes.some((name) => services.includes(name)));
    if (outcome.kind === 'done') for (const part of own) this.#pending.add(part);
    this.#hasApplied ||= outcome.kind === 'done';
    this.tidy();
    await this.#job;
    if (outcome.kind !== 'done') return;
    try {
      if (!this.#stopped) await updates.complete();
    } finally {
      this.#completing.delete(lane);
    }
  }

  #runJob(job: () => Promise<void>): void {
    // Not at once, because a job may enqueue another.
    const done = Promise.resolve().then(job);
    this.#job = this.#track(
      done.finally(() => {
        this.#job = undefined;
      }),
    );
  }

  /** Goes on after the work, and reports its result. */
  #track(work: Promise<void>): Promise<void> {
    const { listener, logger } = this.#options;
    const task = work
      .catch((err: unknown) => logger.error({ err }, 'cleaning up after a change failed'))
      .then(() => {
        this.#tasks.delete(task);
        this.#run();
        listener.reportChanged();
      });
    this.#tasks.add(task);
    return task;
  }
}

/**
 * The services of an attempt that an earlier agent began. Before version 0.5, it could also touch services that it didn't
 * change, and before 0.4 its journal listed none.
 */
function changesIn(journal: Journal, { manifest }: ConvergeState): string[] {
  const { begin } = journal;
  const touched = union(namesIn(manifest), namesIn(begin.manifest)).filter(
    (name) => journal.hasTouched(name) || journal.draining().includes(name),
  );
  return union(
    begin.changes ?? differences(manifest, begin.manifest),
    touched,
    Object.keys(begin.drifted ?? {}),
  );
}

/** The controller lists all parts in each offer. That neither restarts an attempt nor shortens its wait for a retry. */
function repeats(part: Part, changes: readonly string[], lane: Lane): boolean {
  return (
    !lane.superseded.signal.aborted &&
    (part.attempt ?? 0) <= (lane.part.attempt ?? 0) &&
    changes.every((name) => lane.changes.includes(name))
  );
}
