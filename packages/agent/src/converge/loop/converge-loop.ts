import { Backoff, type BackoffLimits, hasCode, type Logger, type Manifest } from '@shoal/common';
import type { Attempts } from '../attempt/attempts.js';
import type { BackgroundUpdates } from '../attempt/background-updates.js';
import { cleanUpAfter } from '../attempt/clean-up.js';
import { confidentialServices, Journal } from '../attempt/journal.js';
import { dropSideAttempts } from '../attempt/side-attempt.js';
import type { ServiceSupply } from '../certificates/service-supply.js';
import type { HostAccess } from '../context/host-access.js';
import { neverSuperseded } from '../context/signals.js';
import type { Encryption } from '../model/encryption.js';
import type { Outcome } from '../model/outcome.js';
import { StepFailed } from '../model/step-failed.js';
import type { ChangedFacts } from './changed-facts.js';
import { FactsSchedule } from './facts-schedule.js';
import { effectOf, isRefused, offerOf, type PendingOffer } from './pending-offer.js';
import { RetrySchedule, type ScheduledRetry } from './retry-schedule.js';

export interface LoopOptions {
  readonly host: Pick<HostAccess, 'state' | 'paths' | 'clock'>;
  readonly secrets: Encryption;
  readonly logger: Logger;
  /** Waits between retries after temporary failures. Default: 5 s to 2 minutes. */
  readonly retry?: BackoffLimits | undefined;
  /** How long to collect changed facts, in milliseconds. */
  readonly factsDelayMs: number;
  readonly attempts: Pick<Attempts, 'begin' | 'resume'>;
  readonly backgroundUpdates: Pick<BackgroundUpdates, 'during' | 'factsChanged'>;
  readonly supply: Pick<ServiceSupply, 'hasExpired'>;
  readonly changedFacts: Pick<ChangedFacts, 'effectOn'>;
  readonly afterAttempt: (outcome?: Outcome, offered?: Manifest, postponed?: ScheduledRetry) => Promise<void>;
}

/** A task of another part. `superseded` aborts when another manifest is requested. */
export type Job = (superseded: AbortSignal) => Promise<Outcome | undefined>;

/** How often to check a service that is waiting for its turn to restart, in milliseconds. */
const turnIntervalMs = 1000;
const fullDiskRetryMs = 10_000;
/** Waits between failed updates to changed facts, in milliseconds. They get long, because one may restart a service. */
const factsRetry: BackoffLimits = { first: 5000, longest: 600_000 };
/** How long to collect changed certificates, in milliseconds. */
const supplyDelayMs = 100;

/**
 * Runs one task at a time: first an unfinished attempt of an earlier agent, then the latest offer, a due
 * retry, changed facts, and finally other jobs. `BackgroundUpdates` applies the facts that change during a task.
 */
export class ConvergeLoop {
  readonly #options: LoopOptions;
  /** Holds an offer that will be retried. */
  readonly #retrySchedule: RetrySchedule;
  readonly #factsSchedule: FactsSchedule;
  readonly #factsBackoff: Backoff;
  /** An attempt of an earlier agent. */
  #unfinished: Journal | undefined;
  #offer: PendingOffer | undefined;
  #lastOffer: PendingOffer | undefined;
  #factsDue = false;
  /**
   * A manifest was just applied, but members may have changed meanwhile, so it has to be rendered once more.
   */
  #completes = false;
  #jobs: Job[] = [];
  #works = 0;
  #processedAttempt = 0;
  #stopped = false;
  #working: Promise<void> | undefined;
  /**
   * The current task: the content hash that it leads to, and what aborts it when another one is requested.
   */
  #currentTask: { readonly hash: string | undefined; readonly superseded: AbortController } | undefined;

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#retrySchedule = new RetrySchedule(options.host.clock, () => this.run(), options.retry);
    this.#factsBackoff = new Backoff(options.retry ?? factsRetry);
    this.#factsSchedule = new FactsSchedule(options.factsDelayMs, () => {
      this.#factsDue = true;
      options.backgroundUpdates.factsChanged();
      this.run();
    });
  }

  /** Reads an unfinished attempt of an earlier agent; `run` resumes it. */
  async open(): Promise<Journal | undefined> {
    const { host, secrets, logger } = this.#options;
    const { state, paths } = host;
    await dropSideAttempts(host, secrets, logger);
    const journal = await Journal.open(paths.attempt, (begin) => ({
      encryption: secrets,
      services: confidentialServices(begin.manifest, state.current.services),
    }));
    if (journal === undefined) return undefined;
    if (journal.begin.id === state.current.endedAttempt) {
      await cleanUpAfter(journal, logger);
      return undefined;
    }
    this.#unfinished = journal;
    return journal;
  }

  offer(offer: PendingOffer): void {
    this.#offer = offer;
    this.#lastOffer = offer;
    this.#supersede();
    this.run();
  }

  /** The last offer since the agent started. */
  get lastOffer(): PendingOffer | undefined {
    return this.#lastOffer;
  }

  /** Aborts the current task if the next offer has other content and will be applied. */
  #supersede(): void {
    const offer = this.#offer;
    const hash = this.#currentTask?.hash;
    if (offer === undefined || hash === undefined || hash === offer.hash) return;
    if (isRefused(offer, this.#options.host.state.current)) return;
    this.#currentTask?.superseded.abort(offer.hash);
  }

  /** Starts to follow members and lease. One change is assumed, because the agent was away. */
  followFacts(): void {
    this.#factsSchedule.start();
  }

  /** Members or lease changed. They are compared with what is in force after a short delay. */
  factsChanged(): void {
    this.#factsSchedule.changed();
  }

  /** Certificates or challenges changed. Somebody may be waiting for them, and they don't flap like members. */
  supplyChanged(): void {
    this.#factsSchedule.lookIn(Math.min(supplyDelayMs, this.#options.factsDelayMs));
  }

  /** Runs the job when nothing else is left to do. */
  enqueue(job: Job): void {
    this.#jobs.push(job);
    this.run();
  }

  /** Like `enqueue`, and resolves with the job's result. */
  runJob(job: Job): Promise<Outcome | undefined> {
    return new Promise((resolve, reject) => {
      this.enqueue(async (superseded) => {
        try {
          const outcome = await job(superseded);
          resolve(outcome);
          return outcome;
        } catch (thrown) {
          reject(thrown);
          return undefined;
        }
      });
    });
  }

  /** Whether the last manifest still has to be updated to the current members. */
  get completes(): boolean {
    return this.#completes;
  }

  /** Number of the last processed offer; 0: none. */
  get processedAttempt(): number {
    return this.#processedAttempt;
  }

  /** Content hash of the next task; undefined if no offer or unfinished attempt is waiting. */
  get awaits(): string | undefined {
    return this.#offer?.hash ?? this.#unfinished?.begin.hash ?? this.postponed?.offer.hash;
  }

  /** The attempt that will be retried because its failure is temporary; undefined if none. */
  get postponed(): ScheduledRetry | undefined {
    return this.#retrySchedule.current;
  }

  /** Changes after every task; undefined while one is running. */
  get quiet(): number | undefined {
    return this.#working === undefined ? this.#works : undefined;
  }

  /** Starts nothing new, and resolves when the current task has ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#factsSchedule.stop();
    this.#retrySchedule.clear();
    await this.#working;
    this.#retrySchedule.clear();
    await this.#unfinished?.close();
  }

  /** Works until nothing is left to do. */
  run(): void {
    if (this.#working !== undefined || this.#stopped) return;
    this.#works += 1;
    this.#working = this.#work().finally(() => {
      this.#working = undefined;
      if (this.#unfinished || this.#offer || this.#factsDue || this.#jobs.length > 0) this.run();
    });
  }

  async #work(): Promise<void> {
    while (!this.#stopped) {
      const next = this.#next();
      if (next === undefined) return;
      try {
        const { backgroundUpdates } = this.#options;
        const task = backgroundUpdates.during(next, this.#currentTask?.superseded.signal ?? neverSuperseded);
        if (this.#factsDue) backgroundUpdates.factsChanged();
        const outcome = await task;
        // Drift is detected again, but changed members aren't reported twice.
        if (outcome?.kind === 'superseded') this.#factsDue = true;
        await this.#afterAttempt(outcome);
      } catch (thrown) {
        this.#options.logger.error({ err: thrown }, 'applying the configuration failed unexpectedly');
        await this.#settleAfter(thrown);
      } finally {
        this.#currentTask = undefined;
      }
    }
  }

  #afterAttempt(outcome: Outcome | undefined): Promise<void> {
    return this.#options.afterAttempt(outcome, this.#lastOffer?.manifest, this.postponed);
  }

  /** Even after an unexpected error, drained services must be released and the report updated. */
  async #settleAfter(thrown: unknown): Promise<void> {
    const { failure } = StepFailed.of('', 'converge', thrown);
    try {
      await this.#afterAttempt({ kind: 'failed', failure: { ...failure, undone: false } });
    } catch (error) {
      this.#options.logger.error({ err: error }, 'the services are not monitored');
    }
  }

  /** Returns what aborts when a manifest with other content is requested. */
  #startTask(hash: string | undefined): AbortSignal {
    const superseded = new AbortController();
    this.#currentTask = { hash, superseded };
    this.#supersede();
    return superseded.signal;
  }

  #next(): (() => Promise<Outcome | undefined>) | undefined {
    const { attempts, host } = this.#options;
    const unfinished = this.#unfinished;
    if (unfinished !== undefined) {
      this.#unfinished = undefined;
      const { begin } = unfinished;
      const superseded = this.#startTask(begin.hash);
      return async () => this.#ended(offerOf(begin), await attempts.resume(unfinished, superseded));
    }
    const offer = this.#offer;
    if (offer !== undefined) {
      this.#offer = undefined;
      this.#retrySchedule.clear();
      const superseded = this.#startTask(offer.hash);
      return () =>
        this.#take(offer, superseded).finally(() => {
          this.#processedAttempt = offer.attempt;
        });
    }
    const again = this.#retrySchedule.take();
    if (again !== undefined) {
      const superseded = this.#startTask(again.hash);
      return () => this.#take({ ...again, retryFailed: true }, superseded);
    }
    const superseded = this.#startTask(host.state.current.running?.hash);
    if (!this.#factsDue && !this.#completes) {
      const job = this.#jobs.shift();
      return job === undefined ? undefined : () => job(superseded);
    }
    this.#factsDue = false;
    return () =>
      this.#followFacts(superseded).finally(() => {
        this.#completes = false;
      });
  }

  async #take(offer: PendingOffer, superseded: AbortSignal): Promise<Outcome | undefined> {
    const { host, attempts } = this.#options;
    const effect = effectOf(offer, host.state.current);
    if (effect === 'ignore') return undefined;
    if (effect !== 'apply') {
      const err = await host.state.remember(effect);
      if (err !== undefined) this.#options.logger.warn({ err }, 'the revision could not be saved');
      return undefined;
    }
    // Without a wait here, no report calls the node idle between an offer and its attempt.
    if (this.#options.supply.hasExpired() && (await this.#replaceExpired())?.kind === 'interrupted')
      return { kind: 'interrupted' };
    const { retryFailed: _, ...given } = offer;
    const begin = { ...given, purpose: 'manifest', revision: offer.manifest.revision } as const;
    const outcome = await attempts.begin(begin, superseded);
    this.#completes = outcome.kind === 'done';
    return this.#ended(offer, outcome);
  }

  /** Comes before a manifest, whose rollback would restore the expired certificates. */
  async #replaceExpired(): Promise<Outcome | undefined> {
    while (this.#options.supply.hasExpired()) {
      const outcome = await this.#followFacts(neverSuperseded, { onlyRescue: true });
      if (outcome?.kind !== 'done') return outcome;
    }
    return undefined;
  }

  /** Schedules a retry for a temporary failure. Any other outcome cancels it. */
  #ended(offer: PendingOffer, outcome: Outcome): Outcome {
    if (outcome.kind === 'postponed' && !this.#stopped) this.#retrySchedule.failed(offer, outcome.failure);
    else this.#retrySchedule.clear();
    return outcome;
  }

  async #followFacts(superseded: AbortSignal, { onlyRescue = false } = {}): Promise<Outcome | undefined> {
    const { host, changedFacts, attempts } = this.#options;
    const { manifest, running } = host.state.current;
    if (manifest === null || running === null) return undefined;
    const { isDue, isRescue, later, changesInMs } = await changedFacts.effectOn(manifest);
    if (changesInMs !== undefined) this.#factsSchedule.lookAgainIn(changesInMs);
    if (later.length > 0) this.#factsSchedule.lookIn(turnIntervalMs);
    if (!isDue && later.length === 0) this.#factsBackoff.reset();
    if (!isDue || (onlyRescue && !isRescue)) return undefined;
    const outcome = await attempts.begin(
      { purpose: 'facts', ...running, manifest, later },
      isRescue ? neverSuperseded : superseded,
    );
    // Changed members aren't reported twice, so nothing else would repeat this attempt.
    if (outcome.kind === 'failed') {
      const isDiskFull = hasCode(outcome.failure, 'disk-full');
      this.#factsSchedule.lookIn(isDiskFull ? fullDiskRetryMs : this.#factsBackoff.next());
    } else this.#factsBackoff.reset();
    return outcome;
  }
}
