import { crc32 } from 'node:zlib';
import type { SourceSizes } from './source-sizes.js';

/**
 * The unit in which a journal grows: the records of one batch, with what is needed to skip it in a search and
 * to know after a crash that it is whole.
 *
 * <crc, 8 hex digits> <header as JSON>\n<payload: one JSON text a line>
 *
 * The CRC-32 covers header and payload. The payload of log lines is in columns instead, see `details`.
 */
export interface BlockHeader {
  /** The node's spool that the records come from. */
  readonly spool: string;
  /** Highest sequence number in the block. */
  readonly upto: number;
  /** The journal got all records from this sequence number up to `upto`. Default: 1. */
  readonly from?: number;
  /** Other controllers may have the same records. */
  readonly shared?: true;
  /** Number of records. */
  readonly count: number;
  /** Length of the payload in bytes. */
  readonly bytes: number;
  /**
   * The payload is `Columns`, and its first part has this length. Such a header is stored with `length` instead of
   * `bytes`, so that earlier versions take the block for an incomplete end.
   */
  readonly details?: number;
  /**
   * The payload is `CompressedLines`, which would take about this many bytes as `Columns`. For the same reason, such a
   * header is stored with `size`.
   */
  readonly inflated?: number;
  /** Length of their filter, which is between details and text. */
  readonly bloom?: number;
  /** Of log lines. Earlier versions didn't record them. */
  readonly sources?: SourceSizes;
  /** Earliest and latest time of a record, ms since the epoch. */
  readonly min: number;
  readonly max: number;
  /**
   * When the controller received the batch, ms since the epoch. Retention uses this, because the records' own
   * times can be wrong.
   */
  readonly received: number;
}

/** Log lines without the cost of JSON, see `packs/columns.ts`. */
export interface Columns {
  readonly details: Buffer;
  readonly text: Buffer;
}

/** A block with its position in the segment. */
export interface PlacedBlock {
  readonly header: BlockHeader;
  /** Position of its first byte in the segment. */
  readonly offset: number;
  readonly payloadStart: number;
  /** One past its last byte. */
  readonly end: number;
}

/** Longest header, in bytes. */
const longestHeader = 256 * 1024;
const newline = 0x0a;

/** Encodes a block. `lines` must not contain newlines; JSON texts don't. */
export function encodeBlock(header: Omit<BlockHeader, 'bytes' | 'count'>, lines: readonly string[]): Buffer {
  const payload = Buffer.from(`${lines.join('\n')}\n`);
  const head = JSON.stringify({ ...header, count: lines.length, bytes: payload.length });
  const crc = checksum(head, payload);
  return Buffer.concat([Buffer.from(`${crc} ${head}\n`), payload]);
}

/** Encodes a block of log lines. */
export function encodeColumnBlock(header: Omit<BlockHeader, 'bytes'>, { details, text }: Columns): Buffer {
  const head = JSON.stringify({ ...header, details: details.length, length: details.length + text.length });
  return Buffer.concat([Buffer.from(`${checksum(head, details, text)} ${head}\n`), details, text]);
}

/** Encodes a block of log lines that an agent has compressed. */
export function encodeCompressedBlock(
  header: Omit<BlockHeader, 'bytes'>,
  { details, bloom, text }: Columns & { readonly bloom: Uint8Array },
): Buffer {
  const size = details.length + bloom.length + text.length;
  const head = JSON.stringify({ ...header, details: details.length, bloom: bloom.length, size });
  return Buffer.concat([
    Buffer.from(`${checksum(head, details, bloom, text)} ${head}\n`),
    details,
    bloom,
    text,
  ]);
}

function checksum(head: string, ...payload: Uint8Array[]): string {
  // zlib resets the checksum if a buffer has no memory.
  return payload
    .filter((part) => part.length > 0)
    .reduce((crc, part) => crc32(part, crc), crc32(head))
    .toString(16)
    .padStart(8, '0');
}

/** The block at `offset`; undefined if there is none, it is incomplete, or `verify` finds it damaged. */
export function blockAt(segment: Buffer, offset: number, verify: boolean): PlacedBlock | undefined {
  const lineEnd = segment.subarray(offset, offset + longestHeader).indexOf(newline);
  if (lineEnd < 10) return undefined;
  const crc = segment.toString('latin1', offset, offset + 8);
  const head = segment.toString('utf8', offset + 9, offset + lineEnd);
  const header = parseHeader(head);
  if (header === undefined) return undefined;
  const payloadStart = offset + lineEnd + 1;
  const end = payloadStart + header.bytes;
  if (end > segment.length) return undefined;
  if (verify && checksum(head, segment.subarray(payloadStart, end)) !== crc) return undefined;
  return { header, offset, payloadStart, end };
}

function parseHeader(head: string): BlockHeader | undefined {
  try {
    const header = JSON.parse(head) as BlockHeader & { length?: number; size?: number };
    Object.assign(header, { bytes: header.size ?? header.length ?? header.bytes });
    return typeof header.spool === 'string' && Number.isSafeInteger(header.bytes) && header.bytes >= 0
      ? header
      : undefined;
  } catch {
    return undefined;
  }
}

/** The blocks of a segment in order, up to the first incomplete one. */
export function blocksOf(segment: Buffer, verify: boolean): readonly PlacedBlock[] {
  const blocks: PlacedBlock[] = [];
  let offset = 0;
  while (offset < segment.length) {
    const block = blockAt(segment, offset, verify);
    if (block === undefined) break;
    blocks.push(block);
    offset = block.end;
  }
  return blocks;
}

/** The records of a block, parsed. */
export function recordsOf<T>(segment: Buffer, block: PlacedBlock): readonly T[] {
  const payload = segment.toString('utf8', block.payloadStart, block.end - 1);
  return JSON.parse(`[${payload.replaceAll('\n', ',')}]`) as readonly T[];
}
