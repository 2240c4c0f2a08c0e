import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { LineBlock } from '../log-line.js';
import { packFile, type Segment } from '../segment.js';
import { otherSources, sizesOfLines, sourceKey } from '../source-sizes.js';
import { encodeChunk } from './chunk.js';
import { encodeColumns } from './columns.js';
import { wholeBytes } from './compressed-lines.js';
import { type NewChunk, type PackedChunk, type PackSummary, readPack } from './pack-file.js';
import { writePack } from './pack-segment.js';
import { packedPiece, pieceBytes, type SegmentPlace } from './pieces.js';

/**
 * Replaces the last of these consecutive packs with one that has the lines of all, except those of some sources. Lines
 * keep their cursors. The other packs stay. Returns the new pack's segment.
 * @throws if the disk is full, or a pack is missing or damaged
 */
export async function rewritePacks({
  places,
  without,
}: {
  readonly places: readonly SegmentPlace[];
  readonly without: readonly string[];
}): Promise<Segment> {
  const output = new ChunkWriter();
  const summaries: PackSummary[] = [];
  for (const { dir, number } of places) {
    const path = join(dir, packFile(number));
    const file = await open(path, 'r');
    try {
      const { chunks, ...summary } = await readPack(file, path);
      const isKept = (key: string): boolean =>
        !without.includes(summary.segment.sources?.[key] ? key : otherSources);
      for (const chunk of chunks)
        await copyLines({ ...chunk, segment: chunk.segment ?? number }, path, isKept, output);
      summaries.push(summary);
    } finally {
      await file.close();
    }
  }
  const chunks = output.finish();
  const segment = mergedSegment(
    summaries.map((summary) => summary.segment),
    chunks,
  );
  return writePack(places[0]?.dir ?? '', { segment, runs: summaries.flatMap(({ runs }) => runs) }, chunks);
}

/** Only decompresses a chunk if it is small, or loses a part of its lines. */
async function copyLines(
  chunk: PackedChunk & { segment: number },
  path: string,
  isKept: (key: string) => boolean,
  output: ChunkWriter,
): Promise<void> {
  const { sources = {}, inflated = 0, whole } = chunk;
  const keys = Object.keys(sources);
  if (whole || (keys.length > 0 && !keys.includes(otherSources))) {
    if (!keys.some(isKept)) return;
    if (whole || (keys.every(isKept) && inflated >= wholeBytes))
      return output.addChunk({ ...chunk, ...(await chunk.read()), sources });
  }
  for (const block of await packedPiece(chunk.segment, chunk, path).read()) {
    const kept = block.lines.map((line) => isKept(sourceKey(line[2], line[3])));
    const lines = block.lines.filter((_, row) => kept[row]);
    if (lines.length > 0)
      output.addLines({ ...block, lines, indexes: (block.indexes ?? []).filter((_, row) => kept[row]) });
  }
}

function mergedSegment(segments: readonly Segment[], chunks: readonly NewChunk[]): Segment {
  const [first, last] = [segments[0], segments.at(-1)] as [Segment, Segment];
  const times = chunks.length > 0 ? chunks : segments;
  return {
    number: last.number,
    bytes: last.bytes,
    thinned: { from: first.thinned?.from ?? first.number },
    inflated: chunks.reduce((sum, { inflated = 0 }) => sum + inflated, 0),
    records: chunks.reduce((sum, { count }) => sum + count, 0),
    min: Math.min(...times.map(({ min }) => min)),
    max: Math.max(...times.map(({ max }) => max)),
    firstReceived: Math.min(...segments.map(({ firstReceived }) => firstReceived)),
    received: Math.max(...segments.map(({ received }) => received)),
  };
}

/** Collects the chunks of a pack, in order. */
class ChunkWriter {
  readonly #chunks: NewChunk[] = [];
  #blocks: LineBlock[] = [];
  #size = 0;

  addChunk(chunk: NewChunk): void {
    this.#flush();
    this.#chunks.push(chunk);
  }

  addLines(block: LineBlock): void {
    this.#blocks.push(block);
    for (const line of block.lines) this.#size += line[4].length + 1;
    if (this.#size >= pieceBytes) this.#flush();
  }

  finish(): NewChunk[] {
    this.#flush();
    return this.#chunks;
  }

  #flush(): void {
    const blocks = this.#blocks;
    [this.#blocks, this.#size] = [[], 0];
    const [first, last] = [blocks[0], blocks.at(-1)];
    if (first === undefined || last === undefined) return;
    const all = blocks.flatMap(({ lines }) => lines);
    const rows = blocks.map((block) => ({
      ...block,
      header: { ...block.header, count: block.lines.length },
    }));
    this.#chunks.push({
      ...encodeChunk(rows, [encodeColumns(all)]),
      sources: sizesOfLines(all),
      segment: last.segment,
      start: first.segment === last.segment ? first.offset : 0,
      end: last.offset + 1,
      count: all.length,
      min: all.reduce((min, line) => Math.min(min, line[1]), Number.POSITIVE_INFINITY),
      max: all.reduce((max, line) => Math.max(max, line[1]), 0),
      received: blocks.reduce((latest, { header }) => Math.max(latest, header.received), 0),
    });
  }
}
