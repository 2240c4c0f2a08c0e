import { type BlockHeader, encodeBlock } from './block.js';
import type { Held } from './held.js';
import type { Run } from './holdings.js';

/** A record to store. */
export interface JournalRecord<T> {
  /** Increases within its spool. */
  readonly sequence: number;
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
  readonly sent: Run | undefined;
}

/** A block that is ready to be written. */
export interface NewBlock<T> {
  readonly header: Omit<BlockHeader, 'bytes' | 'count'>;
  readonly records: readonly JournalRecord<T>[];
  readonly data: Buffer;
}

/** Creates the bytes of a block. */
export type Encode<T> = (header: NewBlock<T>['header'], records: readonly JournalRecord<T>[]) => Buffer;

const encodeTexts: Encode<unknown> = (header, records) =>
  encodeBlock(
    header,
    records.map(({ text = 'null' }) => text),
  );

/** Creates blocks of the new records, skipping duplicates among the batches as well. */
export function newBlocks<T>(
  batches: readonly Batch<T>[],
  held: Held,
  common: Pick<BlockHeader, 'received' | 'shared'>,
  encode: Encode<T> = encodeTexts,
): readonly NewBlock<T>[] {
  const upto = new Map<string, number>();
  const blocks: NewBlock<T>[] = [];
  for (const { spool, records: offered, sent } of batches) {
    let last = upto.get(spool) ?? held.upto(spool);
    const records = offered.filter(({ sequence }) => {
      if (sequence <= last) return false;
      last = sequence;
      return true;
    });
    if (records.length === 0) continue;
    upto.set(spool, last);
    const from = sent === undefined ? 1 : held.startOf(spool, sent);
    const header = { spool, upto: last, ...timesOf(records), ...common, ...(from > 1 ? { from } : {}) };
    blocks.push({ header, records, data: encode(header, records) });
  }
  return blocks;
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
