import { isUtf8 } from 'node:buffer';
import { join } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import { keyFile } from '../../records/vault/sealing-key.js';
import { readStoreVersion, type StoreVersion } from '../migrations/migrate-store.js';
import { backupKeyFile } from './backup-key.js';

/** The version of `BackupRecord`. */
export const backupLayout = 1;

/** The first record. */
export interface BackupHeader extends StoreVersion {
  readonly type: 'shoal-backup';
  readonly layout: number;
  readonly createdAt: number;
}

/** A backup is a header, files, and all entries of the store. */
export type BackupRecord =
  | BackupHeader
  | { readonly type: 'file'; readonly name: string; readonly text: string }
  | { readonly type: 'entry'; readonly key: string; readonly value: string; readonly encoding?: 'base64' };

/** The files of the data directory that belong to the cluster. */
export const clusterFiles: readonly string[] = [keyFile, backupKeyFile, 'metrics-token'];

/** The texts of the cluster's files that a data directory has, by name. */
export async function readClusterFiles(dataDir: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const name of clusterFiles) {
    const text = await readIfExists(join(dataDir, name));
    if (text !== undefined) files[name] = text;
  }
  return files;
}

/** Writes the cluster's files. Other names are ignored. */
export async function writeClusterFiles(
  directory: string,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, text] of Object.entries(files))
    if (clusterFiles.includes(name)) await writeFileAtomic(join(directory, name), text);
}

/** Texts of files outside the data directory. */
export interface HostFiles {
  readonly 'controller.yaml'?: string | undefined;
  readonly license?: string | undefined;
  /** The uploads and images that are stored beside an off-site backup, as JSON. */
  readonly 'files.json'?: string | undefined;
}

/** Everything that makes the cluster, as of one moment. */
export async function* recordsOf(
  store: Store,
  dataDir: string,
  createdAt: number,
  hostFiles: HostFiles = {},
): AsyncGenerator<BackupRecord> {
  const { format, version } = await readStoreVersion(store);
  yield { type: 'shoal-backup', layout: backupLayout, format, version, createdAt };
  const files = { ...hostFiles, ...(await readClusterFiles(dataDir)) };
  for (const [name, text] of Object.entries(files))
    if (text !== undefined) yield { type: 'file', name, text };
  for await (const { key, value } of store.snapshot()) {
    const bytes = Buffer.from(value);
    yield isUtf8(bytes)
      ? { type: 'entry', key, value: bytes.toString() }
      : { type: 'entry', key, value: bytes.toString('base64'), encoding: 'base64' };
  }
}
