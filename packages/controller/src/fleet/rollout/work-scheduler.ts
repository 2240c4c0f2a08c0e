import { longestTimerMs } from '@shoal/common';

/** After a shorter look, ms, the next turn can follow immediately. */
const shortLookMs = 1;
/**
 * Pause after a longer look, as a multiple of its duration, so that reports of many nodes are handled
 * together.
 */
const restFactor = 15;
const longestRestMs = 1000;

/**
 * Schedules turns of work, immediately or after a delay. Requests that arrive during a turn or pause share
 * the next one, so that a thousand nodes reporting at once don't cause a thousand turns.
 */
export class WorkScheduler {
  readonly #turn: () => Promise<number>;
  readonly #monotonic: () => number;
  #isRunning = false;
  /** Whether a turn was requested since the current one started. */
  #isDue = false;
  #stopped = false;
  /** The next turn starts no earlier than this. */
  #restUntil = 0;
  #later: NodeJS.Timeout | undefined;
  #rest: NodeJS.Timeout | undefined;

  /**
   * `turn` must not reject. It resolves with the milliseconds spent on observing, which the next turn would
   * spend again, excluding what it then did. `monotonic`: a clock in ms that is never set; default: the
   * process's own.
   */
  constructor(turn: () => Promise<number>, monotonic: () => number = () => performance.now()) {
    this.#turn = turn;
    this.#monotonic = monotonic;
  }

  /** Requests a turn as soon as the current one and its pause are over. */
  now(): void {
    if (this.#isDue || this.#stopped) return;
    this.#isDue = true;
    if (!this.#isRunning) this.#begin();
  }

  /** Requests a turn after this time. An earlier turn cancels it. */
  in(ms: number): void {
    clearTimeout(this.#later);
    if (!this.#stopped) this.#later = setTimeout(() => this.now(), Math.min(ms, longestTimerMs));
  }

  #begin(): void {
    const restMs = this.#restUntil - this.#monotonic();
    if (restMs > 0) this.#rest = setTimeout(() => void this.#run(), restMs);
    // Deferred, so that other changes by the same code are part of this turn.
    else queueMicrotask(() => void this.#run());
    this.#isRunning = true;
  }

  async #run(): Promise<void> {
    if (this.#stopped) return;
    clearTimeout(this.#later);
    this.#isDue = false;
    const lookedMs = await this.#turn();
    if (lookedMs > shortLookMs) {
      this.#restUntil = this.#monotonic() + Math.min(longestRestMs, lookedMs * restFactor);
    }
    this.#isRunning = false;
    if (this.#isDue && !this.#stopped) this.#begin();
  }

  /** Starts no more turns. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#later);
    clearTimeout(this.#rest);
  }
}
