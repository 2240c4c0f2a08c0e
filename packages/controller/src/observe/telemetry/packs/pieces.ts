import { join } from 'node:path';
import { blockAt, blocksOf, type Columns, type PlacedBlock, recordsOf } from '../block.js';
import type { LineBlock, StoredLine } from '../log-line.js';
import { openIfExists, readPart } from '../read-part.js';
import { packFile, segmentFile } from '../segment.js';
import { mayHave } from './bloom.js';
import { type ColumnBlock, decodeChunk, decodeText } from './chunk.js';
import { decodeColumns, encodeColumns } from './columns.js';
import { damaged, type PackedChunk, readPack, type Span } from './pack-file.js';
import type { Trace } from './sieve.js';
import { textParts } from './text-parts.js';

/** A segment of log lines, which can be packed or deleted at any moment. */
export interface SegmentPlace {
  readonly dir: string;
  readonly number: number;
  /** Its durable length as it was written. */
  readonly bytes: number;
}

/** What a reader needs. Lines can be left out or lack their text, if that is allowed here. */
export interface Wanted {
  /** Hashes of words that must all occur. */
  readonly words?: readonly number[];
  /** What must all occur in a line. `hasFields`: whether some of these lines were stored with fields. */
  readonly traces?: (hasFields: boolean) => readonly Trace[];
  /** Default: true. */
  readonly needsText?: boolean;
  /** Blocks that arrived before this time aren't needed, ms since the epoch. */
  readonly receivedSince?: number;
}

/** Blocks that are read together, from a segment or from its pack. */
export interface Piece extends Span {
  /** @throws ShoalError `log-file-damaged` */
  read(wanted?: Wanted): Promise<readonly LineBlock[]>;
}

/** A piece of a segment that isn't packed. */
export interface RawPiece extends Piece {
  /** Its blocks, without decoding their lines. @throws ShoalError `log-file-damaged` */
  columns(): ColumnBlock[];
}

/** A piece ends with the block that reaches this size. Larger ones compress better, but take longer to search. */
const pieceBytes = 240 * 1024;

/**
 * Calls `use` with the pieces that end after the offset `from`, in order of arrival. The first one can begin before
 * it. There are none if the segment was deleted.
 * @throws ShoalError `log-file-damaged`
 */
export async function withPieces<T>(
  { dir, number, bytes }: SegmentPlace,
  from: number,
  use: (pieces: Piece[]) => Promise<T>,
): Promise<T> {
  // In this order, because the segment is only deleted once its pack exists.
  const raw = await openIfExists(join(dir, segmentFile(number)));
  if (raw !== undefined) {
    const data = await readPart(raw, from, bytes - from).finally(() => raw.close());
    return use(rawPieces({ dir, number }, data, blocksOf(data, false), from));
  }
  const path = join(dir, packFile(number));
  const file = await openIfExists(path);
  try {
    const chunks = file === undefined ? [] : (await readPack(file, path)).chunks;
    const inRange = chunks.filter(({ start, end }) => end > from && start < bytes);
    return await use(inRange.map((chunk) => packedPiece(number, chunk, path)));
  } finally {
    await file?.close();
  }
}

/** `from`: the offset of `data` in the segment. */
export function rawPieces(
  { dir, number: segment }: Omit<SegmentPlace, 'bytes'>,
  data: Buffer,
  blocks: readonly PlacedBlock[],
  from: number,
): RawPiece[] {
  const groups: PlacedBlock[][] = [];
  for (const block of blocks) {
    const last = groups.at(-1);
    if (last === undefined || block.offset - (last[0]?.offset ?? 0) >= pieceBytes) groups.push([block]);
    else last.push(block);
  }
  const verified = (block: PlacedBlock): PlacedBlock => {
    if (blockAt(data, block.offset, true) === undefined) throw damaged(join(dir, segmentFile(segment)));
    return block;
  };
  return groups.map((group) => ({
    start: from + (group[0]?.offset ?? 0),
    end: from + (group.at(-1)?.end ?? 0),
    count: group.reduce((sum, { header }) => sum + header.count, 0),
    min: Math.min(...group.map(({ header }) => header.min)),
    max: Math.max(...group.map(({ header }) => header.max)),
    received: Math.max(...group.map(({ header }) => header.received)),
    read: async ({ receivedSince = 0, traces } = {}) =>
      group
        .filter(({ header }) => header.received >= receivedSince)
        .map(verified)
        .map((block) => ({
          header: block.header,
          segment,
          offset: from + block.offset,
          ...linesOf(data, block, traces),
        })),
    columns: () =>
      group
        .map(verified)
        .map((block) => ({ header: block.header, offset: from + block.offset, ...columnsOf(data, block) })),
  }));
}

/** Earlier versions wrote JSON. */
function linesOf(
  data: Buffer,
  block: PlacedBlock,
  traces: Wanted['traces'],
): Pick<LineBlock, 'lines' | 'indexes'> {
  if (block.header.details === undefined) return { lines: recordsOf<StoredLine>(data, block) };
  const { details, text } = columnsOf(data, block);
  return decodeColumns(details, textParts(text), traces);
}

function columnsOf(data: Buffer, block: PlacedBlock): Columns {
  if (block.header.details === undefined) return encodeColumns(recordsOf<StoredLine>(data, block));
  const textStart = block.payloadStart + block.header.details;
  return { details: data.subarray(block.payloadStart, textStart), text: data.subarray(textStart, block.end) };
}

function packedPiece(segment: number, chunk: PackedChunk, path: string): Piece {
  const { start, end, count, min, max, received } = chunk;
  const read: Piece['read'] = async ({ words = [], traces, needsText = true } = {}) => {
    if (!words.every((hash) => mayHave(chunk.bloom, hash))) return [];
    const parts = await chunk.read();
    try {
      return decodeChunk(
        segment,
        parts.details,
        needsText ? decodeText(parts.text, end - start) : [],
        traces,
      );
    } catch (thrown) {
      throw damaged(path, thrown);
    }
  };
  return { start, end, count, min, max, received, read };
}
