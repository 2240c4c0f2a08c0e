import type { Destination } from './destination.js';
import { folderDestination } from './folder-destination.js';
import { s3Destination } from './s3-destination.js';
import type { BackupConfig } from './settings.js';

/** The configured destination, if there is one. `signal` ends its requests. */
export function createDestination(
  { backup: { folder, s3 }, proxy }: Pick<BackupConfig, 'backup' | 'proxy'>,
  signal?: AbortSignal,
): Destination | undefined {
  if (s3 !== undefined) return s3Destination(s3, proxy, signal);
  return folder === undefined ? undefined : folderDestination(folder);
}
