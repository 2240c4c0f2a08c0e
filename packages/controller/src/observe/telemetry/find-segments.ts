import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { blocksOf } from './block.js';
import type { Checkpoint } from './checkpoint.js';
import type { HighWaterMarks } from './high-water-marks.js';
import { readPackSummary } from './packs/pack-file.js';
import { packFile, type Segment, segmentFile, segmentNumber, summarize } from './segment.js';

/**
 * The segments in a journal's directory, oldest first. Those that the checkpoint lacks are read, and added to `held`.
 * What an interrupted packing or merge left behind is deleted.
 */
export async function findSegments(
  dir: string,
  checkpoint: Checkpoint,
  held: HighWaterMarks,
): Promise<Segment[]> {
  const files = new Set(await readdir(dir));
  for (const file of files) if (/^\..+\.tmp$/.test(file)) await rm(join(dir, file), { force: true });
  const known = new Map(checkpoint.segments.map((segment) => [segment.number, segment]));
  const numbers = [...new Set([...files].flatMap((file) => segmentNumber(file) ?? []))].sort((a, b) => a - b);
  const segments: Segment[] = [];
  for (const number of numbers) {
    const closed = known.get(number);
    const pack = join(dir, packFile(number));
    if (!files.has(segmentFile(number))) {
      await addPack(segments, dir, await packedSegment(pack, closed, held));
      continue;
    }
    if (files.has(packFile(number))) await rm(pack);
    if (closed !== undefined) {
      segments.push({ ...closed, packedBytes: undefined });
      continue;
    }
    const blocks = blocksOf(await readFile(join(dir, segmentFile(number))), true);
    for (const { header } of blocks) held.raise(header);
    if (blocks.length > 0 || number === numbers.at(-1)) segments.push(summarize(number, blocks));
  }
  return segments;
}

/** A pack whose size isn't in the checkpoint was written after it. */
async function packedSegment(
  path: string,
  known: Segment | undefined,
  held: HighWaterMarks,
): Promise<Segment | undefined> {
  const { size } = await stat(path);
  const segment = known?.packedBytes === size ? known : ((await fromPack(path, held)) ?? known);
  return segment && { ...segment, packedBytes: size };
}

/** Deletes the packs that were merged into this one. */
async function addPack(segments: Segment[], dir: string, pack: Segment | undefined): Promise<void> {
  if (pack === undefined) return;
  const first = pack.thinned?.from ?? pack.number;
  const merged = segments.splice(segments.findLastIndex(({ number }) => number < first) + 1);
  for (const { number } of merged) await rm(join(dir, packFile(number)), { force: true });
  segments.push(pack);
}

async function fromPack(path: string, held: HighWaterMarks): Promise<Segment | undefined> {
  const summary = await readPackSummary(path);
  for (const run of summary?.runs ?? []) held.raise(run);
  return summary?.segment;
}
