/** Limits of the waits between retries, milliseconds. */
export interface BackoffLimits {
  /** Wait after the first failure, before randomization. Default 1000. */
  readonly first?: number;
  /** Longest wait. Default 30000. */
  readonly longest?: number;
}

/** A wait that starts at `firstMs`, after it was doubled `times` times (at most 20), up to `longestMs`. */
export function doubledWait(firstMs: number, times: number, longestMs: number = Infinity): number {
  return Math.min(firstMs * 2 ** Math.min(times, 20), longestMs);
}

/**
 * Waits between retries: each is twice as long, up to a limit. They are randomized between half and one and a
 * half times their length, so that agents that lost the same controller don't reconnect together.
 */
export class Backoff {
  readonly #first: number;
  readonly #longest: number;
  readonly #random: () => number;
  #failures = 0;

  constructor(limits: BackoffLimits = {}, random: () => number = Math.random) {
    this.#first = limits.first ?? 1000;
    this.#longest = limits.longest ?? 30_000;
    this.#random = random;
  }

  /**
   * The next wait, milliseconds. `atLeast`: as requested by the other side. `atMost`: limit for this time
   * only.
   */
  next(atLeast = 0, atMost: number = this.#longest): number {
    const longest = Math.min(this.#longest, atMost);
    const wait = doubledWait(this.#first, this.#failures, longest);
    this.#failures += 1;
    const spread = wait * (0.5 + this.#random());
    // Agents that the same controller asked to wait also have to return at different times.
    return Math.max(Math.min(spread, longest), atLeast * (1 + this.#random() / 2));
  }

  /** After a success, the next failure starts with the first wait again. */
  reset(): void {
    this.#failures = 0;
  }
}
