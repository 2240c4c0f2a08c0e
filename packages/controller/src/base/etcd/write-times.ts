const kept = 15;
const fewest = 5;
const keptMs = 600_000;

/** How long the last writes took. Times are ms of a monotonic clock. */
export class WriteTimes {
  #writes: readonly { readonly start: number; readonly end: number }[] = [];

  add(start: number, end: number): void {
    this.#writes = [...this.#writes, { start, end }].slice(-kept);
  }

  /** Null if there are too few recent writes to judge. */
  median(now: number): number | null {
    const times = this.#writes
      .filter(({ end }) => now - end < keptMs)
      .map(({ start, end }) => Math.round(end - start));
    return times.length < fewest ? null : (times.sort((a, b) => a - b)[times.length >> 1] ?? null);
  }
}
