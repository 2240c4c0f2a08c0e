import { existsSync } from 'node:fs';
import { mkdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { diskError, type Logger, listIfExists, syncDirectory, writeFileAtomic } from '@shoal/common';
import { LmdbStore } from '../../base/store/lmdb-store.js';
import type { Store } from '../../base/store/store.js';
import {
  migrateStore,
  type Program,
  readStoreVersion,
  storeFormat,
  thisProgram,
} from '../migrations/migrate-store.js';
import { checkSpace, openToRead } from './disk.js';
import { timeStamp } from './names.js';
import { applyStagedData, stageData } from './replace-data.js';
import { refuseStorePointer } from './store-pointer.js';

const keptCopies = 3;

/** The store's file in a data directory, or in a copy of one. */
export const storeFileIn = (directory: string): string => join(directory, 'store', 'data.mdb');

/** Opens the store of a data directory while `use` runs. */
export async function withStore<T>(directory: string, use: (store: Store) => Promise<T>): Promise<T> {
  const store = await LmdbStore.open(join(directory, 'store'));
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}

/** Nothing may write to the store meanwhile. */
async function copyStore(from: string, to: string): Promise<void> {
  checkSpace(from, (await stat(storeFileIn(from))).size, 'copy the store before another version uses it');
  await mkdir(join(to, 'store'), { recursive: true, mode: 0o700 });
  await writeFileAtomic(storeFileIn(to), (await openToRead(storeFileIn(from))).createReadStream());
  await syncDirectory(to);
}

/** Paths of the complete copies, newest first. */
async function copiesIn(dataDir: string): Promise<string[]> {
  const names = (await listIfExists(join(dataDir, 'copies'))).filter((name) => /^\d{8}T/.test(name));
  return names.reverse().map((name) => join(dataDir, 'copies', name));
}

/**
 * Adds the directory that `write` fills to the copies, and returns its path. `content` names the store's state, so
 * that a start that keeps failing doesn't displace other copies.
 */
export async function keepCopy(
  dataDir: string,
  content: string,
  now: number,
  write: (directory: string) => Promise<unknown>,
): Promise<string> {
  const copies = join(dataDir, 'copies');
  const [partial, path] = [join(copies, '.partial'), join(copies, `${timeStamp(now)}-${content}`)];
  const earlier = await copiesIn(dataDir);
  try {
    await rm(partial, { recursive: true, force: true });
    await write(partial);
    await rename(partial, path);
    for (const directory of [copies, dataDir]) await syncDirectory(directory);
  } catch (thrown) {
    await rm(partial, { recursive: true, force: true });
    throw diskError(thrown, path);
  }
  const kept = earlier.filter((copy) => !copy.endsWith(`-${content}`)).slice(0, keptCopies - 1);
  for (const copy of earlier) if (!kept.includes(copy)) await rm(copy, { recursive: true });
  return path;
}

/**
 * Opens the controller's store. It first completes a restore, then copies and migrates the data of another
 * version. Needs the data directory's lock.
 *
 * @throws ShoalError `store-format-newer`; `resource_exhausted` if there is no space for the copy
 */
export async function openStore(
  dataDir: string,
  logger: Logger,
  now: number,
  program: Program = thisProgram,
): Promise<LmdbStore> {
  await applyStagedData(dataDir);
  refuseStorePointer(dataDir);
  const store = await LmdbStore.open(join(dataDir, 'store'));
  try {
    await migrateStore(store, program, async ({ version }) => {
      const copy = await keepCopy(dataDir, `${version}-${await store.revision()}`, now, (to) =>
        copyStore(dataDir, to),
      );
      logger.info({ copy, from: version, to: program.version }, 'store copied before this version uses it');
    });
    return store;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/**
 * If the store's format is too new, replaces it with the newest copy that this version can read, and returns
 * true. The newer store is kept. Needs the data directory's lock.
 */
export async function returnToStoreCopy(dataDir: string, now: number): Promise<boolean> {
  const isReadable = async (directory: string) =>
    (await withStore(directory, readStoreVersion)).format <= storeFormat;
  await applyStagedData(dataDir);
  if (await isReadable(dataDir)) return false;
  for (const copy of await copiesIn(dataDir)) {
    if (!existsSync(storeFileIn(copy)) || !(await isReadable(copy))) continue;
    await stageData(dataDir, now, (directory) => copyStore(copy, directory));
    await applyStagedData(dataDir);
    return true;
  }
  return false;
}
