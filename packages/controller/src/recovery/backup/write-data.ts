import { join } from 'node:path';
import { type BackupContentView, writeFileAtomic } from '@shoal/common';
import { putJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RestoredMark } from '../../base/store/restored.js';
import type { Write } from '../../base/store/store.js';
import { installFileWrites } from '../../fleet/license/license-file.js';
import { auditWrite } from '../../records/audit/audit.js';
import { openChainedStore } from '../../records/audit/chained-store.js';
import { openSealingKey } from '../../records/vault/sealing-key.js';
import { migrateStore, thisProgram } from '../migrations/migrate-store.js';
import { type BackupRecord, clusterFiles } from './records.js';
import type { BackupState } from './schedule.js';
import { withStore } from './store-copies.js';

export const backupsKey = 'cluster/backups';

/** The configuration from the backup, in the data directory. It isn't used: hosts differ. */
export const restoredConfigFile = 'controller.yaml.restored';

/** The facts of one restore. */
export interface Restoration {
  readonly at: number;
  readonly by: string;
  readonly content: BackupContentView;
  /** What the backup itself proves, because it can't contain the record of its own success. */
  readonly state: BackupState;
  /** Without a license file on this host, the one from the backup is installed. */
  readonly hasLicenseFile: boolean;
  /** Admin credentials with a lower generation stay revoked. 0: this host knows of none. */
  readonly adminGeneration: number;
}

const batch = { writes: 5000, bytes: 4 * 1024 * 1024 };

/** Writes a backup's store and files into an empty directory, with the audit record of the restore. */
export function writeData(
  directory: string,
  records: AsyncIterable<BackupRecord>,
  restoration: Restoration,
): Promise<void> {
  const { at, by, content, state, hasLicenseFile, adminGeneration } = restoration;
  const last: Write[] = [
    putJson(keys.restored, { at, by, backupAt: content.createdAt } satisfies RestoredMark),
    auditWrite({
      at,
      actor: { name: by, door: 'controller' },
      operation: 'backup.restore',
      input: content,
      outcome: 'ok',
    }),
  ];
  return withStore(directory, async (store) => {
    const writes: Write[] = [];
    let bytes = 0;
    let license: string | undefined;
    for await (const record of records) {
      if (record.type === 'file') {
        const { name, text } = record;
        if (clusterFiles.includes(name)) await writeFileAtomic(join(directory, name), text);
        if (name === 'controller.yaml') await writeFileAtomic(join(directory, restoredConfigFile), text);
        if (name === 'license' && !hasLicenseFile) license = text.trim();
      }
      // A session that was ended after the backup must not become valid again.
      if (record.type !== 'entry' || record.key.startsWith(keys.sessions)) continue;
      writes.push({ type: 'put', key: record.key, value: Buffer.from(record.value, record.encoding) });
      bytes += record.value.length;
      if (writes.length < batch.writes && bytes < batch.bytes) continue;
      await store.transact({ writes: writes.splice(0) });
      bytes = 0;
    }
    await store.transact({ writes });
    // Before the mark, or converted values would count as written after the restore. The backup is the copy.
    await migrateStore(store, thisProgram, async () => undefined);
    await updateJson<number>(store, keys.adminGeneration, (stored = 0) =>
      adminGeneration > stored ? adminGeneration : undefined,
    );
    if (license !== undefined) last.push(...(await installFileWrites(store, license, at, by)));
    const chained = await openChainedStore(store, await openSealingKey(directory, store));
    await updateJson<BackupState>(chained.store, backupsKey, (stored) => ({ ...stored, ...state }), last);
  });
}
