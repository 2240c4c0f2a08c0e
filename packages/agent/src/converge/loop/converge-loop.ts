import type { BackoffLimits, Logger, Manifest } from '@shoal/common';
import type { Attempts } from '../attempt/attempts.js';
import { unexpectedFailure } from '../attempt/conclude.js';
import type { Journal } from '../attempt/journal.js';
import { openLeftJournals } from '../attempt/left-journals.js';
import type { ServiceSupply } from '../certificates/service-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { Encryption } from '../model/encryption.js';
import type { Outcome } from '../model/outcome.js';
import type { Job } from '../workers/service-worker.js';
import type { Workers } from '../workers/workers.js';
import { effectOf, isRefused, offerOf, type PendingOffer } from './pending-offer.js';
import { RetrySchedule, type ScheduledRetry } from './retry-schedule.js';
import type { ServiceUpdates } from './service-updates.js';

export interface LoopOptions {
  readonly host: Pick<HostAccess, 'state' | 'paths' | 'clock'>;
  readonly secrets: Encryption;
  readonly logger: Logger;
  /** Waits between retries after temporary failures. Default: 5 s to 2 minutes. */
  readonly retry?: BackoffLimits | undefined;
  readonly attempts: Pick<Attempts, 'begin' | 'resume'>;
  readonly workers: Pick<Workers, 'of' | 'idle'>;
  readonly updates: Pick<ServiceUpdates, 'complete' | 'replaceExpired'>;
  readonly supply: Pick<ServiceSupply, 'withExpired'>;
  readonly afterAttempt: (outcome?: Outcome, offered?: Manifest, postponed?: ScheduledRetry) => Promise<void>;
}

/**
 * Runs what concerns the whole node, one task at a time: first an unfinished revision of an earlier agent, then the
 * latest offer, a due retry, and finally cleanups. Everything else is for the workers.
 */
export class ConvergeLoop {
  readonly #options: LoopOptions;
  /** Holds an offer that will be retried. */
  readonly #retrySchedule: RetrySchedule;
  /** The attempts of an earlier agent. */
  #left: Journal[] = [];
  #unfinished: Journal | undefined;
  #offer: PendingOffer | undefined;
  #lastOffer: PendingOffer | undefined;
  /**
   * A manifest was just applied, but members may have changed meanwhile, so it has to be rendered once more.
   */
  #completes = false;
  #jobs: Job[] = [];
  #processedAttempt = 0;
  #isStarted = false;
  #stopped = false;
  #working: Promise<void> | undefined;
  /**
   * The current task: the content hash that it leads to, and what aborts it when another one is requested.
   */
  #currentTask: { readonly hash: string | undefined; readonly superseded: AbortController } | undefined;

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#retrySchedule = new RetrySchedule(options.host.clock, () => this.#run(), options.retry);
  }

  /** Reads the unfinished attempts of an earlier agent. */
  async open(): Promise<readonly Journal[]> {
    this.#left = await openLeftJournals(this.#options);
    this.#unfinished = this.#left.find(({ begin }) => begin.service === undefined);
    return this.#left;
  }

  /** Resumes those attempts, and then takes offers. */
  start(): void {
    const { workers, attempts, logger } = this.#options;
    for (const journal of this.#left) {
      const { service } = journal.begin;
      if (service === undefined) continue;
      void workers
        .of(service)
        .run((superseded) => attempts.resume(journal, superseded))
        .catch((err: unknown) => logger.error({ err, service }, 'resuming failed unexpectedly'));
    }
    this.#isStarted = true;
    this.#run();
  }

  offer(offer: PendingOffer): void {
    this.#offer = offer;
    this.#lastOffer = offer;
    this.#supersede();
    this.#run();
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

  /** Has `afterAttempt` called soon. */
  tidy(): void {
    if (this.#jobs.length === 0) this.enqueue(async () => undefined);
  }

  /** Runs the job when nothing else is left to do. */
  enqueue(job: Job): void {
    this.#jobs.push(job);
    this.#run();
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

  /** Starts nothing new, and resolves when the current task and all workers have ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#retrySchedule.clear();
    await this.#working;
    this.#retrySchedule.clear();
    await this.#options.workers.idle();
    for (const journal of this.#left) await journal.close();
  }

  /** Works until nothing is left to do. */
  #run(): void {
    if (this.#working !== undefined || !this.#isStarted || this.#stopped) return;
    this.#working = this.#work().finally(() => {
      this.#working = undefined;
      if (this.#unfinished || this.#offer || this.#jobs.length > 0) this.#run();
    });
  }

  async #work(): Promise<void> {
    const { logger } = this.#options;
    while (!this.#stopped) {
      const next = this.#next();
      if (next === undefined) return;
      try {
        await this.#afterAttempt(await next().catch((thrown: unknown) => unexpectedFailure(thrown, logger)));
      } catch (err) {
        logger.error({ err }, 'cleaning up after a change failed');
      } finally {
        this.#currentTask = undefined;
      }
    }
  }

  #afterAttempt(outcome: Outcome | undefined): Promise<void> {
    return this.#options.afterAttempt(outcome, this.#lastOffer?.manifest, this.postponed);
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
    if (!this.#completes) {
      const job = this.#jobs.shift();
      return job === undefined ? undefined : () => job(superseded);
    }
    return async () => {
      await this.#options.updates.complete(superseded).finally(() => {
        this.#completes = false;
      });
      return undefined;
    };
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
    if (this.#options.supply.withExpired().length > 0) {
      await this.#options.updates.replaceExpired();
      if (this.#stopped) return { kind: 'interrupted' };
    }
    const { retryFailed: _, ...given } = offer;
    const begin = { ...given, purpose: 'manifest', revision: offer.manifest.revision } as const;
    const outcome = await attempts.begin(begin, superseded);
    this.#completes = outcome.kind === 'done';
    return this.#ended(offer, outcome);
  }

  /** Schedules a retry for a temporary failure. Any other outcome cancels it. */
  #ended(offer: PendingOffer, outcome: Outcome): Outcome {
    if (outcome.kind === 'postponed' && !this.#stopped) this.#retrySchedule.failed(offer, outcome.failure);
    else this.#retrySchedule.clear();
    return outcome;
  }
}
