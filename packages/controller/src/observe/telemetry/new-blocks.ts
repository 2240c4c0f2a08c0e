import { type BlockHeader, encodeBlock } from './block.js';
import type { HighWaterMarks } from './high-water-marks.js';
import type { SequenceRange } from './sequence-ranges.js';

/** A record to store. */
export interface JournalRecord<T> {
  /** Increases within its spool. */
  readonly sequence: number;
  /** It stands for this many records, of which `sequence` is the last, and gets a block of its own. */
  readonly count?: number;
  /** ms since the epoch. */
  readonly at: number;
  /** Start of the period that it is about, which ends at `at`. Default: `at`. */
  readonly from?: number;
  /** The stored text: JSON on one line. Absent if the journal has its own `Encode`. */
  readonly text?: string;
  /** The original item, passed to `onStored`. */
  readonly item: T;
}

/** Records of one spool, some of which may be stored already. */
export interface Batch<T> {
  readonly spool: string;
  readonly records: readonly JournalRecord<T>[];
  /** All that the node sent, including records that aren't worth storing. Undefined: gaps aren't tracked. */
  readonly sent: SequenceRange | undefined;
}

/** A block that is ready to be written. */
export interface NewBlock<T> {
  readonly header: Omit<BlockHeader, 'bytes'>;
  readonly records: readonly JournalRecord<T>[];
  readonly data: Buffer;
}

/** Creates the bytes of a block, and can add to its header. `count` there excludes what was stored before. */
export type Encode<T> = (
  header: NewBlock<T>['header'],
  records: readonly JournalRecord<T>[],
) => Omit<NewBlock<T>, 'records'>;

const encodeTexts: Encode<unknown> = (header, records) => ({
  header,
  data: encodeBlock(
    header,
    records.map(({ text = 'null' }) => text),
  ),
});

/** Creates blocks of the new records, skipping duplicates among the batches as well. */
export function newBlocks<T>(
  batches: readonly Batch<T>[],
  held: HighWaterMarks,
  common: Pick<BlockHeader, 'received' | 'shared'>,
  encode: Encode<T> = encodeTexts,
): readonly NewBlock<T>[] {
  const upto = new Map<string, number>();
  const blocks: NewBlock<T>[] = [];
  for (const { spool, records: offered, sent } of batches) {
    const from = sent === undefined ? 1 : held.startOf(spool, sent);
    for (const { records, ...range } of newGroups(offered, upto.get(spool) ?? held.upto(spool))) {
      upto.set(spool, range.upto);
      const header = { spool, ...range, ...timesOf(records), ...common, ...(from > 1 ? { from } : {}) };
      blocks.push({ records, ...encode(header, records) });
    }
  }
  return blocks;
}

interface Group<T> {
  readonly records: JournalRecord<T>[];
  upto: number;
  count: number;
}

/** The records after the sequence number `stored`, for each block. */
function newGroups<T>(offered: readonly JournalRecord<T>[], stored: number): Group<T>[] {
  const groups: Group<T>[] = [];
  let group: Group<T> | undefined;
  for (const record of offered) {
    const last = group?.upto ?? stored;
    if (record.sequence <= last) continue;
    if (group === undefined || record.count !== undefined || group.records[0]?.count !== undefined) {
      group = { records: [], upto: last, count: 0 };
      groups.push(group);
    }
    group.records.push(record);
    group.count += Math.min(record.count ?? 1, record.sequence - last);
    group.upto = record.sequence;
  }
  return groups;
}

function timesOf<T>(records: readonly JournalRecord<T>[]): Pick<BlockHeader, 'min' | 'max'> {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const { at, from = at } of records) {
    if (from < min) min = from;
    if (at > max) max = at;
  }
  return { min, max };
}
