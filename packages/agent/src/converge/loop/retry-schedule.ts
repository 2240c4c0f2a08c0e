import { Backoff, type BackoffLimits } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import type { Failure } from '../model/state.js';

/** Waits between attempts after temporary failures, milliseconds. */
const defaultLimits: BackoffLimits = { first: 5000, longest: 120_000 };

/** An attempt that will be retried. */
export interface ScheduledRetry {
  readonly failure: Failure;
  /** Number of the next attempt: 2 after the first. */
  readonly attempt: number;
  /** When it starts, milliseconds since the epoch. */
  readonly nextAt: number;
}

/**
 * Says when a part is tried again after a temporary failure. Retries are unlimited: only another offer
 * or a lasting failure ends them.
 */
export class RetrySchedule {
  readonly #clock: Clock;
  readonly #due: () => void;
  readonly #backoff: Backoff;
  #current: ScheduledRetry | undefined;
  #waiting = new AbortController();
  #isDue = false;

  /** `due` is called when `take` should be called. */
  constructor(clock: Clock, due: () => void, limits: BackoffLimits = defaultLimits) {
    this.#clock = clock;
    this.#due = due;
    this.#backoff = new Backoff(limits);
  }

  /** What is waiting for a retry or being retried; undefined if nothing. */
  get current(): ScheduledRetry | undefined {
    return this.#current;
  }

  /** The attempt failed: schedules the next one, with a longer wait each time. */
  failed(failure: Failure): ScheduledRetry {
    const attempt = (this.#current?.attempt ?? 1) + 1;
    const waitMs = Math.round(this.#backoff.next());
    this.#current = { failure, attempt, nextAt: this.#clock.now() + waitMs };
    const { signal } = this.#waiting;
    void this.#clock.sleep(waitMs, signal).then(() => {
      if (signal.aborted) return;
      this.#isDue = true;
      this.#due();
    });
    return this.#current;
  }

  /** Whether to retry now. True only once for each failure. */
  take(): boolean {
    const isDue = this.#isDue;
    this.#isDue = false;
    return isDue;
  }

  /** Cancels retries: it worked, failed for good, or something else is requested. */
  clear(): void {
    this.#waiting.abort();
    this.#waiting = new AbortController();
    this.#backoff.reset();
    this.#current = undefined;
    this.#isDue = false;
  }
}
