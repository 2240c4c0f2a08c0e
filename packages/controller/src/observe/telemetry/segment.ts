import type { BlockHeader, PlacedBlock } from './block.js';
import { type SourceSizes, scaleSizes, sumSizes, unknownSizes } from './source-sizes.js';

/** A file of a journal, a sequence of blocks. Numbers increase and are never reused. */
export interface Segment {
  readonly number: number;
  /** Size of the complete, durable blocks; anything after them isn't part of the segment. */
  bytes: number;
  /** Size of the pack that has replaced its file. Absent: it isn't packed. */
  packedBytes?: number | undefined;
  /** About how many bytes its compressed blocks take when they are read. Default: 0. */
  inflated?: number;
  /** Of log lines. Earlier versions didn't record them. */
  sources?: SourceSizes;
  /** Sources were deleted from its pack. That also holds what remains of the segments `from` this number on. */
  thinned?: { readonly from: number };
  records: number;
  /** Earliest and latest time of a record; Infinity and -Infinity if empty. */
  min: number;
  max: number;
  /** When its first and last batches were received. */
  firstReceived: number;
  received: number;
}

export function segmentFile(number: number): string {
  return `${String(number).padStart(10, '0')}.seg`;
}

/** The name of a segment's compressed form. */
export function packFile(number: number): string {
  return `${String(number).padStart(10, '0')}.pack`;
}

/** The number in the name of a segment or a pack; undefined for other files. */
export function segmentNumber(file: string): number | undefined {
  return /^\d{10}\.(seg|pack)$/.test(file) ? Number.parseInt(file, 10) : undefined;
}

/** The space that a segment takes, in bytes. */
export function sizeOnDisk({ bytes, packedBytes }: Readonly<Segment>): number {
  return packedBytes ?? bytes;
}

function sourcesOf({ sources, bytes, records, min }: Readonly<Segment>): SourceSizes {
  return sources ?? unknownSizes(bytes, records, min);
}

/** The sources of a segment of log lines. The weights are bytes on disk. */
export function sourcesOnDisk(segment: Readonly<Segment>): SourceSizes {
  return scaleSizes(sourcesOf(segment), sizeOnDisk(segment));
}

/** The sources of a block of log lines. */
export function sourcesOfBlock({ sources, bytes, count, min }: BlockHeader): SourceSizes {
  return sources ?? unknownSizes(bytes, count, min);
}

export function emptySegment(number: number): Segment {
  return {
    number,
    bytes: 0,
    records: 0,
    min: Number.POSITIVE_INFINITY,
    max: Number.NEGATIVE_INFINITY,
    firstReceived: Number.POSITIVE_INFINITY,
    received: Number.NEGATIVE_INFINITY,
  };
}

/** Updates the segment after adding a block. */
export function addBlock(segment: Segment, header: BlockHeader, length: number): void {
  if (header.sources ?? segment.sources)
    segment.sources = sumSizes([sourcesOf(segment), sourcesOfBlock(header)]);
  segment.bytes += length;
  if (header.inflated !== undefined) segment.inflated = (segment.inflated ?? 0) + header.inflated;
  segment.records += header.count;
  segment.min = Math.min(segment.min, header.min);
  segment.max = Math.max(segment.max, header.max);
  segment.firstReceived = Math.min(segment.firstReceived, header.received);
  segment.received = Math.max(segment.received, header.received);
}

/** Summarizes a segment from its blocks. */
export function summarize(number: number, blocks: readonly PlacedBlock[]): Segment {
  const segment = emptySegment(number);
  for (const block of blocks) addBlock(segment, block.header, block.end - block.offset);
  return segment;
}
