import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { diskFullBytes, requireSpace, writeFileAtomic } from '@shoal/common/log-threads';
import { blocksOf } from '../block.js';
import { packFile, type Segment, segmentFile, summarize } from '../segment.js';
import { scaleSizes, sumSizes } from '../source-sizes.js';
import { damaged, encodePack, type NewChunk, type PackSummary } from './pack-file.js';
import { rawPieces, type SegmentPlace } from './pieces.js';

/**
 * Writes the pack of a closed segment, durably, and returns it as a segment. The segment's file stays.
 * @throws if the disk is full, or the segment is missing or damaged
 */
export async function packSegment({ dir, number, bytes }: SegmentPlace): Promise<Segment> {
  const path = join(dir, segmentFile(number));
  const data = (await readFile(path)).subarray(0, bytes);
  const blocks = blocksOf(data, false);
  if (blocks.at(-1)?.end !== bytes) throw damaged(path);
  const chunks = rawPieces({ dir, number }, data, blocks, 0).map(({ read: _, chunk, ...span }) => ({
    ...span,
    ...chunk(),
  }));
  return writePack(
    dir,
    { segment: summarize(number, blocks), runs: blocks.map(({ header }) => header) },
    chunks,
  );
}

/** Creates or replaces a pack, durably. Returns its segment, with the compressed sizes. */
export async function writePack(
  dir: string,
  summary: PackSummary,
  chunks: readonly NewChunk[],
): Promise<Segment> {
  const runs = new Map(
    summary.runs.map(({ spool, from = 1, upto, received }) => [
      `${from} ${spool}`,
      { spool, from, upto, received },
    ]),
  );
  const sizes = chunks.map(({ sources, bloom, details, text }) =>
    scaleSizes(sources, bloom.length + details.length + text.length),
  );
  const segment = { ...summary.segment, sources: sumSizes(sizes) };
  const pack = encodePack({ segment, runs: [...runs.values()] }, chunks);
  // The space is more than paid back, so half of the reserve for the controller's state may be used.
  requireSpace(dir, pack.length + diskFullBytes / 2);
  await writeFileAtomic(join(dir, packFile(segment.number)), pack);
  return { ...segment, packedBytes: pack.length };
}
