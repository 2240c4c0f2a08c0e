/** The maximum delay of a Node.js timer, in ms: 24.8 days. Timers with a longer delay fire immediately. */
export const longestTimerMs: number = 2 ** 31 - 1;

/** Like `setTimeout`, but for delays of any length. */
export class LongTimer {
  #timer: NodeJS.Timeout | undefined;

  constructor(call: () => void, ms: number) {
    // Node.js prints a warning for a negative delay.
    this.#wait(call, Math.max(0, ms));
  }

  #wait(call: () => void, ms: number): void {
    const rest = ms - longestTimerMs;
    this.#timer = rest > 0 ? setTimeout(() => this.#wait(call, rest), longestTimerMs) : setTimeout(call, ms);
  }

  /** Cancels the timer. */
  clear(): void {
    clearTimeout(this.#timer);
  }
}
