import { readFile } from 'node:fs/promises';
import { dataFile } from '../../host/data-files.js';
import { isLost, removeMirrored, writeMirrored } from '../../host/mirrored-file.js';

/** Records that the controller removed this node, and its join token at that time. */
export interface RemovedMark {
  readonly clusterId: string;
  /** Id of the configured token; empty if none. The node can't return with the same one. */
  readonly tokenId: string;
}

/** Whether this node was removed while it had this join token (empty: none). A lost mark counts for every token. */
export async function isRemovedWithToken(dataDir: string, tokenId: string): Promise<boolean> {
  const mark = await readRemovedMark(dataDir);
  return mark?.tokenId === tokenId || isLost(pathOf(dataDir));
}

export async function writeRemovedMark(dataDir: string, mark: RemovedMark): Promise<void> {
  await writeMirrored(pathOf(dataDir), mark);
}

export async function clearRemovedMark(dataDir: string): Promise<void> {
  await removeMirrored(pathOf(dataDir));
}

async function readRemovedMark(dataDir: string): Promise<RemovedMark | undefined> {
  try {
    return JSON.parse(await readFile(pathOf(dataDir), 'utf8')) as RemovedMark;
  } catch {
    return undefined;
  }
}

function pathOf(dataDir: string): string {
  return dataFile(dataDir, 'removedMark');
}
