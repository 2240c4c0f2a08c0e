import { type Logger, version } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { returnToStoreCopy, withStore } from '../../recovery/backup/store-copies.js';
import { controllerHost } from './controller-host.js';
import type { StoredUpgrade } from './next-step.js';

export const upgradeKey = 'cluster/upgrade';

/**
 * If the host has just rolled back a controller that had already migrated the store, returns to the copy from
 * before. Call it with the data directory's lock, before the store is opened.
 */
export async function undoMigration(dataDir: string, logger: Logger, now: number): Promise<void> {
  const host = await controllerHost()?.state();
  if (host?.from !== version || (host.phase !== 'rolling-back' && host.phase !== 'rolled-back')) return;
  // The host's state may be months old. Then a newer store has another cause, and holds real changes.
  const stored = await withStore(dataDir, (store) => getJson<StoredUpgrade>(store, upgradeKey));
  if (stored?.value.view.id !== host.id || stored.value.view.endedAt !== null) return;
  if (await returnToStoreCopy(dataDir, now)) {
    logger.warn({ failed: host.to }, 'store restored from its copy, because the upgrade was rolled back');
  }
}
