import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { ShoalError } from '@shoal/common/log-threads';
import type { BlockHeader } from '../block.js';
import { readPart } from '../read-part.js';
import type { Segment } from '../segment.js';
import type { SourceSizes } from '../source-sizes.js';
import type { Chunk } from './chunk.js';

/** Consecutive blocks of a segment. Times are ms since the epoch. */
export interface Span {
  /** The segment of the last block. Only a thinned pack can have several. */
  readonly segment?: number | undefined;
  /** Offsets in the segment as it was written. */
  readonly start: number;
  readonly end: number;
  readonly count: number;
  /** Earliest and latest time of a line. */
  readonly min: number;
  readonly max: number;
  /** When the last of them arrived. */
  readonly received: number;
}

/** What a journal needs from a pack if its checkpoint is lost. */
export interface PackSummary {
  readonly segment: Segment;
  /** The last block of each run of sequence numbers. */
  readonly runs: readonly Pick<BlockHeader, 'spool' | 'from' | 'upto' | 'received'>[];
}

/** A chunk for a new pack. */
export interface NewChunk extends Span, Chunk {
  readonly sources: SourceSizes;
}

/** What the index says about a chunk. Earlier versions didn't record sources. */
interface Described extends Span, Pick<Chunk, 'whole' | 'inflated'> {
  readonly sources?: SourceSizes | undefined;
}

/** A chunk in the index, with the lengths of its parts in bytes. */
interface Entry extends Described {
  readonly bloom: number;
  readonly details: number;
  readonly text: number;
}

interface Index extends PackSummary {
  readonly chunks: readonly Entry[];
}

/** A chunk of an open pack. */
export interface PackedChunk extends Described, Pick<Chunk, 'bloom'> {
  read(): Promise<Pick<Chunk, 'details' | 'text'>>;
}

/**
 * A pack begins with this, then three numbers of 32 bits: the CRC-32 of index and filters, and the length of each.
 * They are followed by the index as JSON, all filters, and the details and text of each chunk.
 */
const magic = Buffer.from('SHL2');
/** Instead, if it has chunks that earlier versions would misread. */
const newerMagic = Buffer.from('SHL3');
const headBytes = 16;

export function encodePack(summary: PackSummary, chunks: readonly NewChunk[]): Buffer {
  const entries = chunks.map(
    ({ bloom, details, text, ...described }): Entry => ({
      ...described,
      bloom: bloom.length,
      details: details.length,
      text: text.length,
    }),
  );
  const index = Buffer.from(JSON.stringify({ ...summary, chunks: entries }));
  const blooms = Buffer.concat(chunks.map(({ bloom }) => bloom));
  const head = Buffer.concat(
    [summary.segment.thinned || entries.some(({ whole }) => whole) ? newerMagic : magic],
    headBytes,
  );
  head.writeUInt32BE(crc32(blooms, crc32(index)), 4);
  head.writeUInt32BE(index.length, 8);
  head.writeUInt32BE(blooms.length, 12);
  return Buffer.concat([head, index, blooms, ...chunks.flatMap(({ details, text }) => [details, text])]);
}

/** The error for a pack or segment that can't be read. */
export function damaged(path: string, cause?: unknown): ShoalError {
  return new ShoalError('log-file-damaged', `${path} is damaged`, {
    hint: 'Check the disk. Delete this file to stop this message.',
    cause,
  });
}

/** Whether this is an error from `damaged`. */
export function isDamage(thrown: unknown): thrown is ShoalError {
  return ShoalError.is(thrown) && thrown.reason === 'log-file-damaged';
}

/** Reads the index. @throws ShoalError `log-file-damaged` */
export async function readPack(
  file: FileHandle,
  path: string,
): Promise<PackSummary & { chunks: PackedChunk[] }> {
  const [head, { size }] = await Promise.all([readPart(file, 0, headBytes), file.stat()]);
  if (head.length < headBytes || ![magic, newerMagic].some((known) => head.subarray(0, 4).equals(known)))
    throw damaged(path);
  const indexBytes = head.readUInt32BE(8);
  const data = await readPart(file, headBytes, Math.min(size, indexBytes + head.readUInt32BE(12)));
  if (crc32(data) !== head.readUInt32BE(4)) throw damaged(path);
  const index = parseIndex(data.toString('utf8', 0, indexBytes), path);
  let bloomEnd = indexBytes;
  let dataEnd = headBytes + data.length;
  const chunks = index.chunks.map((entry): PackedChunk => {
    const { segment, start, end, count, min, max, received, whole, inflated, sources } = entry;
    const position = dataEnd;
    bloomEnd += entry.bloom;
    dataEnd += entry.details + entry.text;
    const read = async () => {
      const both = await readPart(file, position, entry.details + entry.text);
      return { details: both.subarray(0, entry.details), text: both.subarray(entry.details) };
    };
    const bloom = data.subarray(bloomEnd - entry.bloom, bloomEnd);
    return { segment, start, end, count, min, max, received, whole, inflated, sources, bloom, read };
  });
  return { segment: index.segment, runs: index.runs, chunks };
}

function parseIndex(text: string, path: string): Index {
  try {
    return JSON.parse(text) as Index;
  } catch (thrown) {
    throw damaged(path, thrown);
  }
}

/** Undefined if the pack is damaged. */
export async function readPackSummary(path: string): Promise<PackSummary | undefined> {
  const file = await open(path, 'r');
  try {
    return await readPack(file, path);
  } catch (thrown) {
    if (!isDamage(thrown)) throw thrown;
    return undefined;
  } finally {
    await file.close();
  }
}
