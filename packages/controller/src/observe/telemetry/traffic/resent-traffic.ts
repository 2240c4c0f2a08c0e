import type { StatSample__Output } from '@shoal/common';
import { blocksOf, recordsOf } from '../block.js';
import { JournalSet, type JournalSetOptions } from '../journal-set.js';
import { holds, rangeOf, type SequenceRanges } from '../sequence-ranges.js';
import { eachRow, type PeriodRows, type TakeCounts } from './period-counts.js';
import { slotsOf } from './sample-slots.js';
import type { Steps } from './steps.js';
import { clusterTables, type Place } from './tables.js';

type Line = readonly [sequence: number, site: string, slots: readonly PeriodRows[]];
type Options = Omit<JournalSetOptions<undefined>, 'onStored'>;

/**
 * Samples that another controller may have counted before it failed. A sum can't be taken apart again, so they
 * are kept one by one, and each query counts those that no other storage has.
 */
export class ResentTraffic {
  readonly #options: Options;
  readonly #journals: JournalSet<undefined>;

  private constructor(options: Options, journals: JournalSet<undefined>) {
    this.#options = options;
    this.#journals = journals;
  }

  static async open(options: Options): Promise<ResentTraffic> {
    return new ResentTraffic(options, await JournalSet.open({ ...options, onStored: () => undefined }));
  }

  get bytes(): number {
    return this.#journals.bytes;
  }

  held(node?: string): SequenceRanges {
    return this.#journals.held(node);
  }

  /** Resolves once the samples are durable. */
  async append(
    node: string,
    site: string,
    spool: string,
    samples: readonly StatSample__Output[],
  ): Promise<void> {
    const { now, retention } = this.#options;
    const records = samples.flatMap(({ sequence, traffic }) => {
      const slots = slotsOf(traffic, now(), retention.ageMs);
      if (slots.length === 0) return [];
      const times = slots.map(([at]) => at);
      const text = JSON.stringify([sequence, site, slots] satisfies Line);
      return [{ sequence, from: Math.min(...times), at: Math.max(...times), text, item: undefined }];
    });
    if (records.length > 0) await this.#journals.append(node, spool, records, rangeOf(samples));
  }

  /** Takes the counts that belong to a place, except for the samples in `skip`. */
  async read(place: Place, steps: Steps, skip: SequenceRanges, take: TakeCounts): Promise<void> {
    const isOneNode = place.archive === 'nodes';
    for (const node of isOneNode ? [place.table] : this.#journals.nodes) {
      for await (const [, site, slots] of this.#lines(node, steps, skip)) {
        for (const [at, rows] of slots.filter(([start]) => start >= steps.since && start < steps.until)) {
          const tables = isOneNode ? [{ table: node, rows }] : clusterTables({ node, site }, rows);
          eachRow([at, tables.find(({ table }) => table === place.table)?.rows ?? []], place.selection, take);
        }
      }
    }
  }

  async *#lines(node: string, { since, until }: Steps, skip: SequenceRanges): AsyncGenerator<Line> {
    const journal = this.#journals.get(node);
    if (journal === undefined) return;
    const overlaps = ({ min, max }: { min: number; max: number }): boolean => max >= since && min < until;
    for (const segment of journal.segments.filter(overlaps)) {
      const data = await journal.read(segment);
      for (const block of blocksOf(data, false).filter(({ header }) => overlaps(header)))
        yield* recordsOf<Line>(data, block).filter(
          ([sequence]) => !holds(skip, node, block.header.spool, sequence),
        );
    }
  }

  retain(): Promise<void> {
    return this.#journals.retain();
  }

  close(): Promise<void> {
    return this.#journals.close();
  }
}
