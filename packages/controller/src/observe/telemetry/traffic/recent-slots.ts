import { getOrAdd } from '@shoal/common';
import type { Counts } from './counts.js';
import type { Dimension, PeriodRows, Selection, TakeCounts } from './period-counts.js';
import { Periods } from './periods.js';

/** Length of a slot, ms. Nodes count requests in such slots. */
export const slotMs = 10_000;
/** How long slots are kept, ms. A little longer than the 15 minutes that can be queried. */
export const keptSlotsMs = 960_000;

/** The latest requests in slots of ten seconds, by table. */
export class RecentSlots {
  readonly stepMs: number = slotMs;
  readonly #tables = new Map<string, Periods>();
  readonly #kept: ReadonlySet<Dimension>;
  #completeSince: number;

  /** `kept`: divisions that are kept. `completeSince`: nothing is missing since this time. */
  constructor(kept: readonly Dimension[], completeSince: number) {
    this.#kept = new Set(kept);
    this.#completeSince = completeSince;
  }

  get tables(): Iterable<string> {
    return this.#tables.keys();
  }

  add(table: string, [at, rows]: PeriodRows): void {
    const kept = rows.filter(([, by]) => this.#kept.has(by));
    if (kept.length === 0) return;
    const periods = getOrAdd(this.#tables, table, () => new Periods(slotMs));
    periods.add([at, kept]);
  }

  covers(_table: string, by: Dimension, since: number): boolean {
    return this.#kept.has(by) && since >= this.#completeSince;
  }

  /** Nothing has to be read from disk. */
  bytesOf(): number {
    return 0;
  }

  each(table: string, since: number, until: number, selection: Selection, take: TakeCounts<Counts>): void {
    this.#tables.get(table)?.each(since, until, selection, take);
  }

  deleteBefore(time: number): void {
    this.#completeSince = Math.max(this.#completeSince, time);
    for (const [table, periods] of this.#tables) {
      periods.deleteBefore(time);
      if (periods.isEmpty) this.#tables.delete(table);
    }
  }
}
