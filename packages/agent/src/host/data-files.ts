import { join } from 'node:path';
import { bansFile } from '@shoal/common';

/** The files in the data directory that the next agent reads. Each one needs a row in `recover-files.ts`. */
const dataFiles = {
  identity: 'identity.json',
  pendingKey: 'enrolling.json',
  removedMark: 'removed.json',
  lease: 'lease.json',
  members: 'members.json',
  nodeList: 'node-list.json',
  firewall: 'firewall.json',
  hostNames: 'host-names.json',
  bans: bansFile as string,
  task: 'task.json',
  checkpointMark: 'checkpoint.mark',
  checkpointCopy: 'checkpoint.copy',
  secretsKey: 'secrets.key',
  secrets: 'converge/secrets.json',
  certificates: 'converge/certificates',
  state: 'converge/state.json',
  drift: 'converge/drift.json',
} as const;

export type DataFile = keyof typeof dataFiles;

export function dataFile(dataDir: string, file: DataFile): string {
  return join(dataDir, dataFiles[file]);
}
