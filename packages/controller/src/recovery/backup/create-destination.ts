import type { Destination } from './destination.js';
import { folderDestination } from './folder-destination.js';
import { s3Destination } from './s3-destination.js';
import { type BackupConfig, defaultFolder } from './settings.js';

/** The configured destination, or the default folder. `signal` ends its requests. */
export function createDestination(
  { backup: { folder, s3 }, dataDir, proxy }: Pick<BackupConfig, 'backup' | 'dataDir' | 'proxy'>,
  signal?: AbortSignal,
): Destination {
  if (s3 !== undefined) return s3Destination(s3, proxy, signal);
  return folderDestination(folder ?? defaultFolder(dataDir));
}
