import { performance } from 'node:perf_hooks';

/** Schedules new renderings for changed members and leases; none before `start`. */
export class FactsSchedule {
  readonly #look: () => void;
  readonly #delayMs: number;
  #timer: NodeJS.Timeout | undefined;
  #dueAt = Number.POSITIVE_INFINITY;
  #again: NodeJS.Timeout | undefined;
  #lookedAt: number = Number.NEGATIVE_INFINITY;
  #isStarted = false;
  #stopped = false;

  /**
   * `delayMs`: how long to collect changes after the first one, in milliseconds. Renderings are at least
   * twice as far apart.
   */
  constructor(delayMs: number, look: () => void) {
    this.#delayMs = delayMs;
    this.#look = look;
  }

  /**
   * The services in force are known. Always schedules one rendering, because members and lease may have
   * changed since the last process.
   */
  start(): void {
    this.#isStarted = true;
    this.changed();
  }

  /** Schedules one rendering for all changes until then. */
  changed(): void {
    const sinceLast = performance.now() - this.#lookedAt;
    this.lookIn(Math.max(this.#delayMs, 2 * this.#delayMs - sinceLast));
  }

  /** Schedules a rendering in that many milliseconds, unless an earlier one is scheduled. */
  lookIn(ms: number): void {
    const dueAt = performance.now() + ms;
    if (dueAt >= this.#dueAt || !this.#isStarted || this.#stopped) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => {
      this.#dueAt = Number.POSITIVE_INFINITY;
      this.#lookedAt = performance.now();
      this.#look();
    }, ms);
  }

  /**
   * Schedules a rendering in that many milliseconds and cancels the one from the last call; infinity: none.
   * Doesn't keep the process alive.
   */
  lookAgainIn(ms: number): void {
    clearTimeout(this.#again);
    if (!Number.isFinite(ms) || this.#stopped) return;
    this.#again = setTimeout(this.#look, ms);
    this.#again.unref();
  }

  /** Cancels all renderings. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#again);
  }
}
