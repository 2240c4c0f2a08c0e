import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdSettings } from '../../base/config/store-settings.js';
import { keys } from '../../base/store/keys.js';
import { requireSealingKey } from '../../records/vault/sealing-key.js';
import { copyToEtcd, moverOf, refuseControllers, withEtcd } from './etcd-access.js';
import { timeStamp } from './names.js';
import { copyToDirectory } from './shared-store.js';
import { withStore } from './store-copies.js';
import { writeStorePointer } from './store-pointer.js';

/**
 * Moves the restored store in `staged` to etcd. Controllers can use it after `finishRestoreToEtcd`.
 * @returns the directory with the data that etcd had before, if it had any
 */
export async function restoreToEtcd(
  settings: EtcdSettings,
  staged: string,
  dataDir: string,
  now: number,
): Promise<string | undefined> {
  return withEtcd(settings, await requireSealingKey(staged), async (etcd) => {
    await refuseControllers(etcd);
    const hasCluster =
      (await etcd.mark()) === undefined && (await etcd.store.get(keys.cluster)) !== undefined;
    const replaced = hasCluster ? join(dataDir, 'replaced', `${timeStamp(now)}-etcd`) : undefined;
    if (replaced !== undefined) await copyToDirectory(etcd.store, staged, replaced);
    const mover = await moverOf(dataDir, 'shoal restore');
    await withStore(staged, (source) => copyToEtcd(source, etcd, mover));
    await rm(join(staged, 'store'), { recursive: true });
    await writeStorePointer(staged);
    return replaced;
  });
}

/** Call it when the staged files are in the data directory. */
export async function finishRestoreToEtcd(settings: EtcdSettings, dataDir: string): Promise<void> {
  await withEtcd(settings, await requireSealingKey(dataDir), (etcd) => etcd.setMark(undefined));
}
