import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { lockDirectory } from '@shoal/common';
import { type AgentConfigSources, readAgentConfig } from '../../host/config.js';
import { type DataFile, dataFile } from '../../host/data-files.js';
import { removeMirrored } from '../../host/mirrored-file.js';
import { IdentityFile } from './stored-identity.js';

/** The agent's files that belong to its cluster. Services aren't affected. */
const ofTheCluster: readonly DataFile[] = [
  'identity',
  'pendingKey',
  'removedMark',
  'members',
  'nodeList',
  'lease',
  'checkpointMark',
  'checkpointCopy',
];

/**
 * Deletes this host's identity in the cluster, so that it can join as a new node. Services keep running.
 * Resolves with the node's former name; undefined if there was none.
 *
 * @throws ShoalError `failed_precondition` while the agent is running
 */
export async function resetIdentity(
  options: AgentConfigSources,
): Promise<{ readonly node: string | undefined }> {
  const { dataDir } = await readAgentConfig(options);
  const lock = await lockDirectory(dataDir);
  try {
    const identity = await new IdentityFile(dataDir).load().catch(() => undefined);
    for (const file of ofTheCluster) await removeMirrored(dataFile(dataDir, file));
    await rm(join(dataDir, 'spool'), { recursive: true, force: true });
    return { node: identity?.node };
  } finally {
    await lock.release();
  }
}
