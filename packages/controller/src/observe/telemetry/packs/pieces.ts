import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { blockAt, blocksOf, type Columns, type PlacedBlock, recordsOf } from '../block.js';
import type { LineBlock, StoredLine } from '../log-line.js';
import { openIfExists, readPart } from '../read-part.js';
import { packFile, segmentFile, sourcesOfBlock } from '../segment.js';
import { sumSizes } from '../source-sizes.js';
import { mayHaveAll } from './bloom.js';
import { type Chunk, decodeChunk, decodeText, encodeChunk } from './chunk.js';
import { decodeColumns, encodeColumns } from './columns.js';
import { decodeCompressed } from './compressed-lines.js';
import { damaged, type NewChunk, type PackedChunk, readPack, type Span } from './pack-file.js';
import type { RequiredMatch } from './prefilter.js';
import { textParts } from './text-parts.js';

/** A segment of log lines, which can be packed or deleted at any moment. */
export interface SegmentPlace {
  readonly dir: string;
  readonly number: number;
  /** Its durable length as it was written. */
  readonly bytes: number;
  /** See `Segment`. */
  readonly inflated?: number | undefined;
}

/** What a reader needs. Lines can be left out or lack their text, if that is allowed here. */
export interface ReadFilter {
  /** Hashes of words that must all occur. */
  readonly words?: readonly number[];
  /** What must all occur in a line. `hasFields`: whether some of these lines were stored with fields. */
  readonly traces?: (hasFields: boolean) => readonly RequiredMatch[];
  /** Default: true. */
  readonly needsText?: boolean;
  /** Blocks that arrived before this time aren't needed, ms since the epoch. */
  readonly receivedSince?: number;
}

/** Blocks that are read together, from a segment or from its pack. */
export interface Piece extends Span {
  /** @throws ShoalError `log-file-damaged` */
  read(wanted?: ReadFilter): Promise<readonly LineBlock[]>;
}

/** A piece of a segment that isn't packed. */
export interface RawPiece extends Piece {
  /** Its form in a pack. @throws ShoalError `log-file-damaged` */
  chunk(): Omit<NewChunk, keyof Span>;
}

/** A piece ends with the block that reaches this size. Larger ones compress better, but take longer to search. */
export const pieceBytes: number = 240 * 1024;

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
    const inRange = chunks.filter(({ segment = number, start, end }) =>
      segment < number ? from === 0 : end > from && start < bytes,
    );
    return await use(inRange.map((chunk) => packedPiece(chunk.segment ?? number, chunk, path)));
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
  const verified = (block: PlacedBlock): PlacedBlock => {
    if (blockAt(data, block.offset, true) === undefined) throw damaged(join(dir, segmentFile(segment)));
    return block;
  };
  return groupsOf(blocks).map((group) => ({
    start: from + (group[0]?.offset ?? 0),
    end: from + (group.at(-1)?.end ?? 0),
    count: group.reduce((sum, { header }) => sum + header.count, 0),
    min: Math.min(...group.map(({ header }) => header.min)),
    max: Math.max(...group.map(({ header }) => header.max)),
    received: Math.max(...group.map(({ header }) => header.received)),
    read: async (wanted = {}) =>
      group
        .filter(({ header }) => header.received >= (wanted.receivedSince ?? 0))
        .map(verified)
        .map((block) => ({
          header: block.header,
          segment,
          offset: from + block.offset,
          ...linesOf(data, block, wanted),
        })),
    chunk: () => ({
      ...chunkOf(data, group.map(verified), from),
      sources: sumSizes(group.map(({ header }) => sourcesOfBlock(header))),
    }),
  }));
}

/** A block with a filter stays by itself. */
function groupsOf(blocks: readonly PlacedBlock[]): PlacedBlock[][] {
  const groups: PlacedBlock[][] = [];
  let size = pieceBytes;
  for (const block of blocks) {
    const { bloom, inflated = block.end - block.offset } = block.header;
    if (bloom || size >= pieceBytes) {
      groups.push([]);
      size = 0;
    }
    groups.at(-1)?.push(block);
    size += bloom ? pieceBytes : inflated;
  }
  return groups;
}

function chunkOf(data: Buffer, group: readonly PlacedBlock[], from: number): Chunk {
  const [first] = group;
  if (!first?.header.bloom)
    return encodeChunk(
      group.map(({ header, offset }) => ({ header, offset: from + offset })),
      group.map((block) => columnsOf(data, block)),
    );
  const { spool, shared, inflated } = first.header;
  const parts = partsOf(data, first);
  return { ...parts, inflated, whole: { spool, ...(shared && { shared }), crc: crc32(parts.details) } };
}

/** Earlier versions wrote JSON. */
function linesOf(
  data: Buffer,
  block: PlacedBlock,
  wanted: ReadFilter = {},
): Pick<LineBlock, 'lines' | 'indexes'> {
  const { details, inflated, count } = block.header;
  if (details === undefined) return { lines: recordsOf<StoredLine>(data, block) };
  const parts = partsOf(data, block);
  if (inflated === undefined) return decodeColumns(parts.details, textParts(parts.text), wanted.traces);
  return mayHaveAll(parts.bloom, wanted.words) ? decodeCompressed(parts, count, wanted) : { lines: [] };
}

function columnsOf(data: Buffer, block: PlacedBlock): Columns {
  const { details, inflated } = block.header;
  return details === undefined || inflated !== undefined
    ? encodeColumns(linesOf(data, block).lines)
    : partsOf(data, block);
}

function partsOf(data: Buffer, { header, payloadStart, end }: PlacedBlock): Omit<Chunk, 'whole'> {
  const bloomStart = payloadStart + (header.details ?? 0);
  const textStart = bloomStart + (header.bloom ?? 0);
  return {
    details: data.subarray(payloadStart, bloomStart),
    bloom: data.subarray(bloomStart, textStart),
    text: data.subarray(textStart, end),
  };
}

/** `segment`: see `Span`. `path`: of the pack. */
export function packedPiece(segment: number, chunk: PackedChunk, path: string): Piece {
  const { start, end, count, min, max, received, whole, inflated = end - start } = chunk;
  const read: Piece['read'] = async (wanted = {}) => {
    const { words, traces, needsText = true } = wanted;
    if (!mayHaveAll(chunk.bloom, words)) return [];
    const parts = await chunk.read();
    if (whole && whole.crc !== crc32(parts.details)) throw damaged(path);
    try {
      if (whole)
        return [
          {
            header: { ...whole, received },
            segment,
            offset: start,
            ...decodeCompressed(parts, count, wanted),
          },
        ];
      return decodeChunk(segment, parts.details, needsText ? decodeText(parts.text, inflated) : [], traces);
    } catch (thrown) {
      throw damaged(path, thrown);
    }
  };
  return { segment, start, end, count, min, max, received, read };
}
