import type { Counts } from './counts.js';
import { PeriodCounts, type PeriodRows, type Selection, type TakeCounts } from './period-counts.js';

/** Requests by period, in memory. */
export class Periods {
  readonly #stepMs: number;
  readonly #periods = new Map<number, PeriodCounts>();
  #newest = Number.NEGATIVE_INFINITY;

  constructor(stepMs: number) {
    this.#stepMs = stepMs;
  }

  get isEmpty(): boolean {
    return this.#periods.size === 0;
  }

  /** Adds rows of a shorter period. */
  add([at, rows]: PeriodRows): void {
    const start = Math.floor(at / this.#stepMs) * this.#stepMs;
    let counts = this.#periods.get(start);
    if (counts === undefined) {
      counts = new PeriodCounts();
      this.#periods.set(start, counts);
      this.#newest = Math.max(this.#newest, start);
    }
    for (const row of rows) counts.add(row);
  }

  /** The selected groups of the periods that start from `since` until before `until`. */
  each(since: number, until: number, selection: Selection, take: TakeCounts<Counts>): void {
    const first = Math.ceil(since / this.#stepMs) * this.#stepMs;
    const end = Math.min(until, this.#newest + 1);
    if ((end - first) / this.#stepMs < this.#periods.size) {
      for (let at = first; at < end; at += this.#stepMs) this.#periods.get(at)?.each(at, selection, take);
      return;
    }
    for (const [at, counts] of this.#periods) if (at >= since && at < until) counts.each(at, selection, take);
  }

  /** Deletes the periods that start before `time`. */
  deleteBefore(time: number): void {
    for (const at of this.#periods.keys()) if (at < time) this.#periods.delete(at);
  }

  /** Oldest first. */
  rows(): PeriodRows[] {
    return [...this.#periods].sort(([a], [b]) => a - b).map(([at, counts]) => [at, counts.rows()] as const);
  }
}
