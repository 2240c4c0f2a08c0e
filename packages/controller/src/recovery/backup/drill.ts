import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { Manifests } from '../../records/manifests/manifests.js';
import { Revisions } from '../../records/manifests/revisions.js';
import { Vault } from '../../records/vault/vault.js';
import { readArchive } from './archive.js';
import { checkSpare } from './disk.js';
import { inspect } from './inspect.js';
import { type FileStore, listedFiles, restoreFiles } from './large-files.js';
import type { BackupRecord } from './records.js';
import { withStore } from './store-copies.js';
import { writeData } from './write-data.js';

/** A backup that was restored and checked. */
export interface Drilled {
  readonly seconds: number;
  /** The checksums of the large files that it lists. */
  readonly files: readonly string[];
}

const scratchIn = (dataDir: string): string => join(dataDir, 'drill');

/** Removes the copy that a drill makes. Needs the data directory's lock. */
export function removeDrillCopy(dataDir: string): Promise<void> {
  return rm(scratchIn(dataDir), { recursive: true, force: true });
}

/** Opens what a controller needs from restored data: every secret, and the specs that run or are rolled out. */
function checkData(directory: string): Promise<void> {
  return withStore(directory, async (store) => {
    const vault = await Vault.open({ store, dataDir: directory, now: Date.now });
    if (vault.problem !== undefined) throw new ShoalError('backup-incomplete', "Its secrets' key is wrong");
    for (const name of vault.names()) {
      if (vault.holds(name, '') === undefined)
        throw new ShoalError('backup-incomplete', `The value of secret "${name}" is missing`);
      await setImmediate();
    }
    const revisions = new Revisions(store);
    const { latest, active } = (await revisions.head()).value;
    const id = (await getJson<{ id: string }>(store, keys.cluster))?.value.id ?? '';
    const manifests = new Manifests(store, revisions, { id, privateKeyPem: '' });
    for (const revision of [active, latest]) await manifests.prepare(revision);
  });
}

/**
 * Restores a backup into a scratch folder of the data directory, checks it, and removes the folder.
 * @throws ShoalError `controller-disk-full` if the copy has no room, and the errors of a restore
 */
export async function drillBackup(
  name: string,
  from: FileStore,
  dataDir: string,
  signal: AbortSignal,
): Promise<Drilled> {
  async function* records(): AsyncGenerator<BackupRecord> {
    for await (const record of readArchive(from.destination.read(name), from.key, name)) {
      signal.throwIfAborted();
      yield record;
    }
  }
  const scratch = scratchIn(dataDir);
  const emptyScratch = () => removeDrillCopy(dataDir).then(() => mkdir(scratch, { mode: 0o700 }));
  try {
    await emptyScratch();
    const started = performance.now();
    const { content, storeBytes } = await inspect(records(), name);
    const files = await listedFiles(records());
    // LMDB's pages may be only half full. The large files are restored one at a time.
    checkSpare(dataDir, Math.max(2 * storeBytes, ...files.map(({ bytes }) => bytes)), 'try a restore');
    for (const file of files) {
      signal.throwIfAborted();
      await restoreFiles([file], from, scratch);
      await emptyScratch();
    }
    const restoration = { at: Date.now(), by: 'drill', content, state: {}, adminGeneration: 0 };
    await writeData(scratch, records(), { ...restoration, hasLicenseFile: true });
    const seconds = (performance.now() - started) / 1000;
    await checkData(scratch);
    return { seconds, files: files.map(({ sha256 }) => sha256) };
  } finally {
    await removeDrillCopy(dataDir);
  }
}
