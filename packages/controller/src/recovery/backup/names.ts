import type { BackupFileView } from '@shoal/common';

/** A time for file names, which sort by it: `20270101T030000.000Z`. */
export function timeStamp(at: number): string {
  return new Date(at).toISOString().replace(/[-:]/g, '');
}

/** A backup's file name. With the cluster's id in it, clusters can share a folder. */
export function backupName(clusterId: string, at: number): string {
  return `shoal-${clusterId}-${timeStamp(at)}.age`;
}

/** The reverse of `backupName`; undefined for any other name. */
export function parseBackupName(name: string): Omit<BackupFileView, 'bytes'> | undefined {
  const [, clusterId, stamp = ''] = /^shoal-([\w-]+)-(\d{8}T\d{6}\.\d{3}Z)\.age$/.exec(name) ?? [];
  const createdAt = Date.parse(stamp.replace(/^(....)(..)(..)T(..)(..)/, '$1-$2-$3T$4:$5:'));
  return clusterId === undefined || Number.isNaN(createdAt) ? undefined : { name, clusterId, createdAt };
}
