import { mkdir } from 'node:fs/promises';
import type { StatSample__Output } from '@shoal/common';
import { blocksOf, recordsOf } from '../block.js';
import { Journal } from '../journal.js';
import type { JournalRecord } from '../new-blocks.js';
import { type DiskIo, realDisk } from '../segment-writer.js';
import { rangeOf, type SequenceRanges, spoolKey } from '../sequence-ranges.js';
import type { PeriodRows } from './period-counts.js';
import { slotsOf } from './sample-slots.js';

/** The requests of one sample of a node. */
export interface ReceivedTraffic {
  /** Counts the samples of all nodes, in the order in which they are stored. */
  readonly number: number;
  readonly node: string;
  readonly site: string;
  readonly slots: readonly PeriodRows[];
}

export interface TrafficIntakeOptions {
  readonly dir: string;
  /** Older slots are dropped, ms. */
  readonly ageMs: number;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly io?: Partial<DiskIo>;
  /** Called with each sample, once, as soon as it is durable. */
  readonly onReceived: (traffic: ReceivedTraffic) => void;
  /** Called with each sample that arrives for the first time, as soon as it is durable. `replay` doesn't call it. */
  readonly onNew: (node: string, sample: StatSample__Output) => void;
}

interface NewTraffic extends ReceivedTraffic {
  readonly sample: StatSample__Output;
}

type Line = readonly [number: number, node: string, site: string, slots: readonly PeriodRows[]];

/** How long samples are kept after they were counted, ms, and how much; for the latest slots after a restart. */
const keptMs = 1_200_000;
const keptBytes = 64 * 1024 * 1024;
const segmentMs = 300_000;
const segmentBytes = 4 * 1024 * 1024;
/** Spools that are tracked, of all nodes. */
const maxSpools = 20_000;

/**
 * Stores what nodes send before it is acknowledged, until it has been counted on disk. Repeated samples are
 * dropped.
 */
export class TrafficIntake {
  readonly #options: TrafficIntakeOptions;
  readonly #journal: Journal<NewTraffic>;
  #number = 0;

  private constructor(options: TrafficIntakeOptions, journal: Journal<NewTraffic>) {
    this.#options = options;
    this.#journal = journal;
  }

  static async open(options: TrafficIntakeOptions): Promise<TrafficIntake> {
    await mkdir(options.dir, { recursive: true, mode: 0o700 });
    const journal = await Journal.open<NewTraffic>({
      dir: options.dir,
      now: options.now,
      io: { ...realDisk, ...options.io },
      segmentBytes,
      maxSpools,
      onStored: ({ records }) => {
        for (const { item } of records) {
          options.onReceived(item);
          options.onNew(item.node, item.sample);
        }
      },
      onClosed: () => undefined,
    });
    return new TrafficIntake(options, journal);
  }

  get bytes(): number {
    return this.#journal.bytes;
  }

  /** Nothing is missing since this time. */
  get completeSince(): number {
    return this.#journal.completeSince;
  }

  /** The samples that were counted. */
  get held(): SequenceRanges {
    return Object.fromEntries(this.#journal.runs);
  }

  /** Passes on all samples that are still kept. New ones get numbers above `upto` and theirs. */
  async replay(upto: number): Promise<void> {
    this.#number = upto;
    for (const segment of [...this.#journal.segments]) {
      const data = await this.#journal.read(segment);
      for (const block of blocksOf(data, false)) {
        for (const [number, node, site, slots] of recordsOf<Line>(data, block)) {
          this.#number = Math.max(this.#number, number);
          this.#options.onReceived({ number, node, site, slots });
        }
      }
    }
  }

  /** Resolves once the new samples are durable. */
  async append(
    node: string,
    site: string,
    spoolId: string,
    samples: readonly StatSample__Output[],
  ): Promise<void> {
    const now = this.#options.now();
    const records = samples.flatMap((sample) => {
      const slots = slotsOf(sample.traffic, now, this.#options.ageMs);
      return slots.length === 0 ? [] : [this.#record(sample.sequence, now, { node, site, slots, sample })];
    });
    await this.#journal.append(spoolKey(node, spoolId), records, rangeOf(samples));
  }

  #record(sequence: number, at: number, traffic: Omit<NewTraffic, 'number'>): JournalRecord<NewTraffic> {
    this.#number += 1;
    const item = { number: this.#number, ...traffic };
    const line: Line = [item.number, item.node, item.site, item.slots];
    return { sequence, at, text: JSON.stringify(line), item };
  }

  /** The newest complete file. Everything up to it was passed on. */
  get closed(): number {
    return this.#journal.deletable.at(-1)?.number ?? 0;
  }

  /** Deletes old files up to `counted`: everything in them is counted on disk. */
  async maintain(counted: number): Promise<void> {
    const now = this.#options.now();
    await this.#journal.maintain(({ firstReceived }) => firstReceived < now - segmentMs);
    let bytes = this.bytes;
    for (const segment of this.#journal.deletable) {
      if (segment.number > counted || (bytes <= keptBytes && segment.received > now - keptMs)) return;
      bytes -= segment.bytes;
      await this.#journal.delete(segment);
    }
  }

  close(): Promise<void> {
    return this.#journal.stop();
  }
}
