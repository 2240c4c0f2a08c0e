import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { diskFullBytes, requireSpace, writeFileAtomic } from '@shoal/common/log-threads';
import { blocksOf } from '../block.js';
import { packFile, segmentFile, summarize } from '../segment.js';
import { damaged, encodePack } from './pack-file.js';
import { rawPieces, type SegmentPlace } from './pieces.js';

/**
 * Writes the pack of a closed segment, durably, and returns its size. The segment stays.
 * @throws if the disk is full, or the segment is missing or damaged
 */
export async function packSegment({ dir, number, bytes }: SegmentPlace): Promise<number> {
  const path = join(dir, segmentFile(number));
  const data = (await readFile(path)).subarray(0, bytes);
  const blocks = blocksOf(data, false);
  if (blocks.at(-1)?.end !== bytes) throw damaged(path);
  const chunks = rawPieces({ dir, number }, data, blocks, 0).map((piece) => [piece, piece.chunk()] as const);
  const runs = new Map(
    blocks.map(({ header: { spool, from = 1, upto, received } }) => [
      `${from} ${spool}`,
      { spool, from, upto, received },
    ]),
  );
  const pack = encodePack({ segment: summarize(number, blocks), runs: [...runs.values()] }, chunks);
  // The space is more than paid back, so half of the reserve for the controller's state may be used.
  requireSpace(dir, pack.length + diskFullBytes / 2);
  await writeFileAtomic(join(dir, packFile(number)), pack);
  return pack.length;
}
