import { join } from 'node:path';
import { jsonObject, readIfExists, writeFileAtomic } from '@shoal/common';
import { savedLogPositions } from '../export/export-spool.js';
import { cutFile } from './cut-file.js';
import { withinDiskShare } from './disk-share.js';
import type { Dropped } from './dropping-sink.js';
import { filePositions } from './log-backlog.js';
import { planCuts } from './plan-cuts.js';
import { offsetsIn, sourceFiles } from './source-files.js';

const countFile = 'dropped.json';

/** What was dropped while no agent ran. `spool`: the directory with the spools. */
export async function droppedUnattended(spool: string): Promise<Dropped> {
  const { lines, at } = jsonObject((await readIfExists(join(spool, countFile))) ?? '') ?? {};
  return typeof lines === 'number' && typeof at === 'number' ? { lines, at } : { lines: 0, at: 0 };
}

/** Trims the files of a source while no agent runs, and saves how many lines it hadn't read. Resolves with their paths. */
export async function trimUnattended(path: string, maxBytes: number, spool: string): Promise<string[]> {
  const files = await sourceFiles(path);
  const cuts = planCuts(files, withinDiskShare(maxBytes, path), Date.now());
  if (cuts.length === 0) return [];
  const positions = await savedLogPositions(spool);
  const offsets = offsetsIn(files, filePositions(positions ?? new Map()));
  for (const cut of cuts) {
    const isNew = positions !== undefined && !cut.file.isRotated;
    const lines = await cutFile(cut, { countFrom: offsets.get(cut.file) ?? (isNew ? 0 : undefined) });
    if (lines === 0) continue;
    const dropped: Dropped = { lines: (await droppedUnattended(spool)).lines + lines, at: Date.now() };
    await writeFileAtomic(join(spool, countFile), JSON.stringify(dropped));
  }
  return cuts.map(({ file }) => file.path);
}
