import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@shoal/common';
import type { HighWaterMark } from './high-water-marks.js';
import type { Segment } from './segment.js';

/**
 * Summary of a journal's closed segments, so that opening it only reads the last one. It also records what
 * was received from each spool, which must survive the deletion of old segments. Written when a segment is
 * closed.
 */
export interface Checkpoint {
  readonly format: 1;
  readonly held: Readonly<Record<string, HighWaterMark>>;
  readonly segments: readonly Segment[];
  /** When the newest deleted batch was received, ms since the epoch. Absent: unknown. */
  readonly deletedUntil?: number | undefined;
}

const file = 'checkpoint.json';

export async function writeCheckpoint(dir: string, checkpoint: Checkpoint): Promise<void> {
  await writeFileAtomic(join(dir, file), JSON.stringify(checkpoint), { mode: 0o600 });
}

/** Reads the checkpoint, or returns an empty one. If it can't be parsed, the segments are scanned instead. */
export async function readCheckpoint(dir: string): Promise<Checkpoint> {
  try {
    const read = JSON.parse(await readFile(join(dir, file), 'utf8')) as Checkpoint;
    if (read.format === 1) return read;
  } catch (thrown) {
    const missing = (thrown as NodeJS.ErrnoException).code === 'ENOENT';
    if (!missing && !(thrown instanceof SyntaxError)) throw thrown;
  }
  return { format: 1, held: {}, segments: [] };
}
