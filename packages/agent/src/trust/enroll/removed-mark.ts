import { readFile } from 'node:fs/promises';
import { jsonObject } from '@shoal/common';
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
  const mark = jsonObject(await readFile(pathOf(dataDir), 'utf8').catch(() => ''));
  return mark?.['tokenId'] === tokenId || isLost(pathOf(dataDir));
}

export async function writeRemovedMark(dataDir: string, mark: RemovedMark): Promise<void> {
  await writeMirrored(pathOf(dataDir), mark);
}

export async function clearRemovedMark(dataDir: string): Promise<void> {
  await removeMirrored(pathOf(dataDir));
}

function pathOf(dataDir: string): string {
  return dataFile(dataDir, 'removedMark');
}
