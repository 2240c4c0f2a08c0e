import { join } from 'node:path';
import type { Logger } from '@shoal/common';
import type { Retention } from '../journal-set.js';
import type { DiskIo } from '../segment-writer.js';
import type { Dimension, PeriodRows, Selection, TakeCounts } from './period-counts.js';
import { keptSlotsMs, RecentSlots } from './recent-slots.js';
import { StoredLevel } from './stored-level.js';

export interface TrafficArchiveOptions {
  readonly dir: string;
  readonly retention: Retention;
  /** Divisions that are kept in slots of ten seconds. */
  readonly slots: readonly Dimension[];
  /** No slots are missing since this time. */
  readonly slotsCompleteSince: number;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly logger: Logger;
  readonly io?: Partial<DiskIo>;
}

/** A period of time, ms since the epoch. */
interface Range {
  readonly since: number;
  readonly until: number;
}

/** Where counts can be read, with periods of one length. */
type Source = RecentSlots | StoredLevel;

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/**
 * What is kept on disk, the shortest periods first. `writeMs` is several periods, because a period that hasn't
 * ended is stored in two parts. `share`: of the disk space.
 */
const levels = [
  {
    name: 'minutes',
    stepMs: minuteMs,
    writeMs: 5 * minuteMs,
    segmentMs: dayMs / 2,
    ageMs: 3 * dayMs,
    share: 0.25,
  },
  {
    name: 'hours',
    stepMs: hourMs,
    writeMs: 2 * hourMs,
    segmentMs: 3 * dayMs,
    ageMs: Number.POSITIVE_INFINITY,
    share: 0.5,
  },
  {
    name: 'days',
    stepMs: dayMs,
    writeMs: dayMs,
    segmentMs: 10 * dayMs,
    ageMs: Number.POSITIVE_INFINITY,
    share: 0.25,
  },
];

/**
 * A query reads at most about this much from disk, so that it answers within 200 ms. Otherwise it uses longer
 * periods.
 */
const mostRead = 16 * 1024 * 1024;

/**
 * Requests by table: the latest in slots of ten seconds in memory, all others by minute, hour and day on disk.
 */
export class TrafficArchive {
  readonly slots: RecentSlots;
  /** The shortest periods first. */
  readonly #stored: readonly StoredLevel[];

  private constructor(slots: RecentSlots, stored: readonly StoredLevel[]) {
    this.slots = slots;
    this.#stored = stored;
  }

  static async open(options: TrafficArchiveOptions): Promise<TrafficArchive> {
    const { ageMs, bytes } = options.retention;
    const stored: StoredLevel[] = [];
    for (const [index, level] of levels.entries()) {
      const opened = await StoredLevel.open({
        ...options,
        ...level,
        dir: join(options.dir, level.name),
        segmentMs: Math.min(level.segmentMs, ageMs / 4),
        retention: { ageMs: Math.min(ageMs, level.ageMs), bytes: bytes * level.share },
        onStored: (table, counts) => stored[index + 1]?.add(table, counts),
      });
      stored.push(opened);
    }
    for (const [index, level] of stored.entries()) await stored[index + 1]?.restore(level);
    return new TrafficArchive(new RecentSlots(options.slots, options.slotsCompleteSince), stored);
  }

  /** Size on disk. */
  get bytes(): number {
    return this.#stored.reduce((sum, level) => sum + level.bytes, 0);
  }

  /** Number of the last sample that any table has on disk. */
  get storedUpto(): number {
    const [minutes] = this.#stored;
    return Math.max(0, ...(minutes?.tables ?? []).map((table) => minutes?.storedUpto(table) ?? 0));
  }

  has(table: string): boolean {
    return [this.slots, ...this.#stored].some(({ tables }) => [...tables].includes(table));
  }

  /** Adds requests. `upto`: number of their sample. */
  add(table: string, upto: number, slot: PeriodRows, now: number): void {
    if (slot[1].length === 0) return;
    if (slot[0] > now - keptSlotsMs) this.slots.add(table, slot);
    this.#stored[0]?.add(table, { upto, periods: [slot] });
  }

  /**
   * Writes the levels that are due, or all. Returns whether all samples so far are now on disk; false if it
   * wasn't time for that.
   */
  async write(now: number, all = false): Promise<boolean> {
    const [minutes, ...longer] = this.#stored;
    const isDue = all || minutes?.isDue(now) === true;
    const isWritten = isDue && (await minutes?.write()) === true;
    for (const level of longer) if (all || level.isDue(now)) await level.write();
    return isWritten;
  }

  /**
   * Chooses where to read: periods of at most `stepMs` if possible, but no shorter ones than necessary, and only
   * if they go back to the beginning.
   */
  source(table: string, by: Dimension, { since, until }: Range, stepMs: number): Source {
    const sources = [this.slots, ...this.#stored];
    const first = Math.max(
      0,
      sources.findLastIndex((source) => source.stepMs <= stepMs),
    );
    const usable = sources
      .slice(first)
      .find((source) => source.covers(table, by, since) && source.bytesOf(table, since, until) <= mostRead);
    return usable ?? sources.at(-1) ?? this.slots;
  }

  /** Takes the selected counts from a source. `range`: whole periods of the source. */
  async read(
    source: Source,
    table: string,
    { since, until }: Range,
    selection: Selection,
    take: TakeCounts,
  ): Promise<void> {
    if (source instanceof RecentSlots) {
      source.each(table, since, until, selection, take);
      return;
    }
    // What this level doesn't have on disk is in memory, here or in levels with shorter periods. It is taken in
    // the same turn in which the reading begins, so nothing is taken twice.
    for (const level of this.#stored) {
      level.eachOpen(table, since, until, selection, take);
      if (level === source) break;
    }
    await source.eachStored(table, since, until, selection, take);
  }

  async retain(): Promise<void> {
    for (const level of this.#stored) await level.retain();
  }

  close(): Promise<unknown> {
    return Promise.all(this.#stored.map((level) => level.close()));
  }
}
