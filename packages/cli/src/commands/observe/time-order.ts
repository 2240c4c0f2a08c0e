import { compareLines, type LogLine } from '@shoal/common';

/** Holds live lines briefly and sorts them by time, because each node sends its lines in batches. */
export class TimeOrder {
  readonly #holdMs: number;
  #held: { readonly line: LogLine; readonly arrivedAt: number }[] = [];

  constructor(holdMs: number) {
    this.#holdMs = holdMs;
  }

  /** `now`: ms on a clock that is never set. */
  add(line: LogLine, now: number): void {
    this.#held.push({ line, arrivedAt: now });
  }

  /** Removes and returns the lines that have waited long enough, and all that are older than these. */
  take(now: number): LogLine[] {
    this.#held.sort((a, b) => compareLines(a.line, b.line));
    const last = this.#held.findLastIndex(({ arrivedAt }) => now - arrivedAt >= this.#holdMs);
    return this.#held.splice(0, last + 1).map(({ line }) => line);
  }
}
