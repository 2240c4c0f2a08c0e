import { existsSync } from 'node:fs';
import { type FileHandle, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '@shoal/common';
import { isDamaged } from '../../base/store/lmdb-damage.js';
import { LmdbStore } from '../../base/store/lmdb-store.js';
import { type Bytes, damaged, notABackup, readArchive } from './archive.js';
import { type BackupKey, backupKeyFile, keyHint, readBackupKey } from './backup-key.js';
import { createDestination } from './create-destination.js';
import type { Destination } from './destination.js';
import { openToRead } from './disk.js';
import { parseBackupName } from './names.js';
import { type BackupRecord, recordsOf } from './records.js';
import type { BackupConfig } from './settings.js';
import { storeFileIn } from './store-copies.js';

/** The backup that a person asks for. */
export interface BackupChoice {
  /** A file, a name in the configured destination, `latest` for the newest there, or a copy of a data directory. */
  readonly backup: string;
  /** Default: the key in the data directory. */
  readonly keyFile?: string | undefined;
}

/** A backup that can be read several times. */
export interface Source {
  /** Absent for a directory. */
  readonly key?: BackupKey;
  /** Absent for a file or a directory. */
  readonly destination?: Destination;
  records(): AsyncIterable<BackupRecord>;
  close?(): Promise<void>;
}

type ConfigReader = () => Promise<Pick<BackupConfig, 'dataDir' | 'backup' | 'proxy'>>;

async function keyFor({ backup, keyFile }: BackupChoice, config: ConfigReader): Promise<BackupKey> {
  if (keyFile !== undefined) return readBackupKey(keyFile);
  const own = join((await config()).dataDir, backupKeyFile);
  if (existsSync(own)) return readBackupKey(own);
  throw new ShoalError('backup-key-missing', `A key is needed to open ${backup}`, { hint: keyHint });
}

async function* directoryRecords(directory: string): AsyncGenerator<BackupRecord> {
  const { mtimeMs } = await stat(storeFileIn(directory));
  if (await isDamaged(join(directory, 'store'))) throw damaged(directory);
  const store = await LmdbStore.open(join(directory, 'store'));
  try {
    yield* recordsOf(store, directory, Math.floor(mtimeMs));
  } finally {
    await store.close();
  }
}

/** Unlike a read stream, this leaves the file open. */
async function* fromStart(file: FileHandle): Bytes {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(65_536), position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Backups of other clusters don't count, such as those of the empty controller on a new host. */
async function latestIn(destination: Destination, key: BackupKey): Promise<string> {
  const backups = (await destination.list()).flatMap(({ name }) => parseBackupName(name) ?? []);
  const newestLast = backups.sort((a, b) => a.createdAt - b.createdAt);
  const ofEachCluster = [...new Map(newestLast.map(({ clusterId, name }) => [clusterId, name])).values()];
  for (const name of ofEachCluster) {
    try {
      for await (const _ of readArchive(destination.read(name), key, name)) return name;
    } catch (error) {
      if (ShoalError.from(error).reason !== 'backup-key-wrong') throw error;
    }
  }
  throw new ShoalError('file-not-found', `${destination.label} has no backup that this key opens`, {
    hint: keyHint,
  });
}

/** Finds a backup and its key. A file stays readable if the process changes its user afterwards. */
export async function openSource(choice: BackupChoice, config: ConfigReader): Promise<Source> {
  const { backup } = choice;
  if (existsSync(storeFileIn(backup))) return { records: () => directoryRecords(backup) };
  const isName = !existsSync(backup) && (backup === 'latest' || parseBackupName(backup) !== undefined);
  const destination = isName ? createDestination(await config()) : undefined;
  if (destination !== undefined) {
    const key = await keyFor(choice, config);
    const name = backup === 'latest' ? await latestIn(destination, key) : backup;
    return { key, destination, records: () => readArchive(destination.read(name), key, name) };
  }
  const file = await openToRead(backup);
  try {
    if (!(await file.stat()).isFile()) throw notABackup(backup);
    const key = await keyFor(choice, config);
    return { key, records: () => readArchive(fromStart(file), key, backup), close: () => file.close() };
  } catch (error) {
    await file.close();
    throw error;
  }
}
