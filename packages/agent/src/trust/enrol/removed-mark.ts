import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@shoal/common';

/** Records that the controller removed this node, and its join token at that time. */
export interface RemovedMark {
  readonly clusterId: string;
  /** Id of the configured token; empty if none. The node can't return with the same one. */
  readonly tokenId: string;
}

/** Whether this node was removed while it had this join token (empty: none). */
export async function isRemovedWithToken(dataDir: string, tokenId: string): Promise<boolean> {
  const mark = await readRemovedMark(dataDir);
  return mark?.tokenId === tokenId;
}

export async function writeRemovedMark(dataDir: string, mark: RemovedMark): Promise<void> {
  await writeFileAtomic(pathOf(dataDir), `${JSON.stringify(mark)}\n`, { mode: 0o600 });
}

export async function clearRemovedMark(dataDir: string): Promise<void> {
  await rm(pathOf(dataDir), { force: true });
}

async function readRemovedMark(dataDir: string): Promise<RemovedMark | undefined> {
  try {
    return JSON.parse(await readFile(pathOf(dataDir), 'utf8')) as RemovedMark;
  } catch {
    return undefined;
  }
}

function pathOf(dataDir: string): string {
  return join(dataDir, 'removed.json');
}
