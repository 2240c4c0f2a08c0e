import { getOrAdd, inParallel, type Logger } from '@shoal/common';
import { blocksOf, recordsOf } from '../block.js';
import { JournalSet, type Retention } from '../journal-set.js';
import type { DiskIo } from '../segment-writer.js';
import { TimeSlicer } from '../time-slicer.js';
import { eachRow, type PeriodRows, type Selection, type TakeCounts } from './period-counts.js';
import { Periods } from './periods.js';
import { type StoredLine, StoredRows } from './stored-rows.js';

export interface StoredLevelOptions {
  /** Contains one directory per table. */
  readonly dir: string;
  /** Length of its periods, ms. */
  readonly stepMs: number;
  /** How often counts are written, ms. */
  readonly writeMs: number;
  /** Files are closed at this age, ms, so that retention can delete them. */
  readonly segmentMs: number;
  readonly retention: Retention;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly logger: Logger;
  readonly io?: Partial<DiskIo>;
  /** Called in the same turn in which the counts become durable. */
  readonly onStored: (table: string, stored: StoredCounts) => void;
}

/** Counts of a table that are written together. */
export interface StoredCounts {
  /** Number of the last sample that they include; see `TrafficIntake`. */
  readonly upto: number;
  readonly periods: readonly PeriodRows[];
}

/** The journals' name for the sequence of sample numbers. */
const spool = 'traffic';
/** How many tables are written at the same time. */
const writtenAtOnce = 8;
const segmentBytes = 2 * 1024 * 1024;

/**
 * Requests by period on disk. Counts collect in memory and are appended from time to time. Several records can
 * have counts of the same period; they add up. Each record includes all samples of its table up to a number,
 * so that after a crash it is known which samples are missing.
 */
export class StoredLevel {
  readonly stepMs: number;
  readonly #options: StoredLevelOptions;
  readonly #journals: JournalSet<StoredCounts>;
  /** Counts that aren't written yet. */
  readonly #open = new Map<string, { upto: number; readonly periods: Periods }>();
  /** Counts that are being written. */
  readonly #writing: Map<string, StoredCounts>;
  #lastWrite: number;

  private constructor(
    options: StoredLevelOptions,
    journals: JournalSet<StoredCounts>,
    writing: Map<string, StoredCounts>,
  ) {
    this.stepMs = options.stepMs;
    this.#options = options;
    this.#journals = journals;
    this.#writing = writing;
    this.#lastWrite = options.now();
  }

  static async open(options: StoredLevelOptions): Promise<StoredLevel> {
    const writing = new Map<string, StoredCounts>();
    const journals = await JournalSet.open<StoredCounts>({
      ...options,
      segmentBytes: Math.min(segmentBytes, Math.ceil(options.retention.bytes / 8)),
      onStored: (table, { records }) => {
        writing.delete(table);
        for (const { item } of records) options.onStored(table, item);
      },
    });
    return new StoredLevel(options, journals, writing);
  }

  get tables(): readonly string[] {
    return this.#journals.nodes;
  }

  get bytes(): number {
    return this.#journals.bytes;
  }

  /** Number of the last sample on disk; 0: none. */
  storedUpto(table: string): number {
    return this.#journals.get(table)?.upto(spool) ?? 0;
  }

  /** Adds counts. After a restart, those that are already on disk are offered again and ignored. */
  add(table: string, { upto, periods }: StoredCounts): void {
    if (upto <= this.storedUpto(table)) return;
    const open = getOrAdd(this.#open, table, () => ({ upto, periods: new Periods(this.stepMs) }));
    open.upto = Math.max(open.upto, upto);
    for (const period of periods) open.periods.add(period);
  }

  /** Adds what a level with shorter periods has on disk, but this one doesn't. */
  async restore(finer: StoredLevel): Promise<void> {
    for (const table of finer.tables) {
      const upto = this.storedUpto(table);
      if (finer.storedUpto(table) <= upto) continue;
      for (const record of await finer.#storedAfter(table, upto)) this.add(table, record);
    }
  }

  async #storedAfter(table: string, upto: number): Promise<readonly StoredCounts[]> {
    const journal = this.#journals.get(table);
    const found: StoredCounts[] = [];
    for (const segment of [...(journal?.segments ?? [])].reverse()) {
      const data = (await journal?.read(segment)) ?? Buffer.alloc(0);
      const blocks = blocksOf(data, false);
      const missing = blocks.filter(({ header }) => header.upto > upto);
      const lines = missing.flatMap((block) => recordsOf<StoredLine>(data, block));
      found.unshift(...lines.map(([last, periods]) => ({ upto: last, periods })));
      if (missing.length < blocks.length) break;
    }
    return found;
  }

  /** Whether it is time to write. */
  isDue(now: number): boolean {
    const { writeMs } = this.#options;
    return Math.floor(now / writeMs) !== Math.floor(this.#lastWrite / writeMs);
  }

  /** Writes all counts. Returns false if that failed for some tables; they are written next time. */
  async write(): Promise<boolean> {
    this.#lastWrite = this.#options.now();
    const tables = [...this.#open.keys()].reverse();
    return (await inParallel(tables, writtenAtOnce, (table) => this.#writeTable(table))).every(Boolean);
  }

  async #writeTable(table: string): Promise<boolean> {
    const open = this.#open.get(table);
    if (open === undefined) return true;
    const item: StoredCounts = { upto: open.upto, periods: open.periods.rows() };
    this.#open.delete(table);
    this.#writing.set(table, item);
    const line: StoredLine = [item.upto, item.periods];
    const [from, at] = [item.periods[0]?.[0] ?? 0, item.periods.at(-1)?.[0] ?? 0];
    try {
      const record = { sequence: item.upto, from, at, text: JSON.stringify(line), item };
      await this.#journals.append(table, spool, [record]);
      return true;
    } catch (error) {
      this.#writing.delete(table);
      this.add(table, item);
      this.#options.logger.warn({ err: error, table }, 'traffic not stored; trying again');
      return false;
    }
  }

  /** Whether everything since `since` is still on disk. */
  covers(table: string, _by: Selection['by'], since: number): boolean {
    return (this.#journals.get(table)?.completeSince ?? 0) <= since;
  }

  /** About how much has to be read from disk. */
  bytesOf(table: string, since: number, until: number): number {
    const segments = this.#journals.get(table)?.segments ?? [];
    return segments.reduce((sum, { bytes, min, max }) => {
      const length = Math.max(this.stepMs, max - min);
      const shared = Math.min(until, min + length) - Math.max(since, min);
      return sum + bytes * Math.min(1, Math.max(0, shared / length));
    }, 0);
  }

  /** Takes the counts that aren't on disk yet. */
  eachOpen(table: string, since: number, until: number, selection: Selection, take: TakeCounts): void {
    this.#open.get(table)?.periods.each(since, until, selection, take);
    for (const period of this.#writing.get(table)?.periods ?? [])
      if (period[0] >= since && period[0] < until) eachRow(period, selection, take);
  }

  /**
   * Takes the counts that are on disk now. Other work gets its turn in between, and what is stored meanwhile is
   * left out.
   */
  async eachStored(
    table: string,
    since: number,
    until: number,
    selection: Selection,
    take: TakeCounts,
  ): Promise<void> {
    const journal = this.#journals.get(table);
    if (journal === undefined) return;
    const rows = new StoredRows(selection, take);
    const slicer = new TimeSlicer();
    for (const segment of journal.segments.map((found) => ({ ...found }))) {
      if (segment.max < since || segment.min >= until) continue;
      const data = await journal.read(segment);
      for (const { header, payloadStart: start, end } of blocksOf(data, false)) {
        if (header.max < since || header.min >= until) continue;
        rows.read({ data, start, end }, since, until);
        if (slicer.isOver) await slicer.next();
      }
    }
  }

  /** Deletes counts beyond the retention; done automatically every minute. */
  retain(): Promise<void> {
    return this.#journals.retain();
  }

  /** Call `write` before. */
  close(): Promise<void> {
    return this.#journals.close();
  }
}
