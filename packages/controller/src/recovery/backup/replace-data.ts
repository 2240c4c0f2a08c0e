import { existsSync } from 'node:fs';
import { mkdir, rename, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { diskError, listIfExists, lockDirectory, ShoalError, syncDirectory } from '@shoal/common';
import { credentialsFile } from '../../records/cluster/credentials-file.js';
import { timeStamp } from './names.js';

/*
 * New data is written to `restore/partial`. Renaming that to `restore/ready` commits it: before, a power cut
 * leaves the old data in force; after, the next holder of the data directory's lock completes the exchange.
 */

const readyIn = (dataDir: string): string => join(dataDir, 'restore', 'ready');

/** Whether committed data is waiting to be moved into place. */
export function hasStagedData(dataDir: string): boolean {
  return existsSync(readyIn(dataDir));
}

/**
 * Prepares and commits new content for the data directory. The controller may be running.
 *
 * @param write fills a directory, durably; each name in it will replace the same name in the data directory
 * @returns where the replaced data will be kept
 */
export async function stageData(
  dataDir: string,
  now: number,
  write: (directory: string) => Promise<void>,
): Promise<string> {
  const area = join(dataDir, 'restore');
  const partial = join(area, 'partial');
  const directory = join(partial, timeStamp(now));
  const lock = await lockDirectory(area);
  try {
    if (hasStagedData(dataDir)) {
      throw new ShoalError('restore-unfinished', "An earlier restore isn't finished", {
        hint: 'Restart the controller to finish it: systemctl restart shoal-controller',
      });
    }
    await rm(partial, { recursive: true, force: true });
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await write(directory);
    for (const path of [join(directory, 'store'), directory, partial, dataDir]) await syncDirectory(path);
    await rename(partial, readyIn(dataDir));
    await syncDirectory(area);
    return join(dataDir, 'replaced', timeStamp(now));
  } catch (thrown) {
    await rm(partial, { recursive: true, force: true });
    throw diskError(thrown, directory);
  } finally {
    await lock.release();
  }
}

/** Makes staged data also replace the logs and metrics, because they are another cluster's. */
export async function stageEmptyHistory(directory: string): Promise<void> {
  for (const name of ['logs', 'stats', 'traffic', 'history', 'export'])
    await mkdir(join(directory, name), { mode: 0o700 });
}

async function move(name: string, from: string, to: string): Promise<void> {
  if (!existsSync(join(from, name))) return;
  await rename(join(from, name), join(to, name));
  await syncDirectory(to);
  await syncDirectory(from);
}

/** Moves committed data into place, if there is any. It can be interrupted and repeated. Needs the lock. */
export async function applyStagedData(dataDir: string): Promise<void> {
  if (!hasStagedData(dataDir)) return;
  for (const stamp of await listIfExists(readyIn(dataDir))) {
    const [staged, replaced] = [join(readyIn(dataDir), stamp), join(dataDir, 'replaced', stamp)];
    await mkdir(replaced, { recursive: true, mode: 0o700 });
    await syncDirectory(join(dataDir, 'replaced'));
    await move(credentialsFile, dataDir, replaced);
    for (const name of await listIfExists(staged)) {
      await move(name, dataDir, replaced);
      await move(name, staged, dataDir);
    }
    await rmdir(staged);
  }
  await rmdir(readyIn(dataDir));
}
