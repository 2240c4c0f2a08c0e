import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type BackupContentView, compareVersions, ShoalError, version } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { isDamaged } from '../../base/store/lmdb-damage.js';
import { credentialsFile, readCredentials } from '../../records/cluster/credentials-file.js';
import { storeFileIn, withStore } from './store-copies.js';

/** The cluster in the data directory. */
export interface PresentCluster {
  readonly id: string;
  /** It is known to have no nodes, revisions, secrets or certificates, as after an installation. */
  readonly isEmpty: boolean;
}

/** Finds the cluster that a restore would replace. If the store is damaged, only the credentials name it. */
export async function presentCluster(
  dataDir: string,
  restoredId: string,
  force: boolean,
): Promise<PresentCluster | undefined> {
  const id = (await readCredentials(join(dataDir, credentialsFile)))?.clusterId;
  const named = id === undefined ? undefined : { id, isEmpty: false };
  if ((force && id !== undefined) || id === restoredId || !existsSync(storeFileIn(dataDir))) return named;
  if (await isDamaged(join(dataDir, 'store'))) return named;
  return withStore(dataDir, async (store) => {
    const identity = await getJson<{ id: string }>(store, keys.cluster);
    const used = await Promise.all(
      [keys.nodes, keys.revisions, keys.secrets, keys.certificates].map((prefix) =>
        store.list(prefix, { limit: 1 }),
      ),
    );
    return identity && { id: identity.value.id, isEmpty: used.flat().length === 0 };
  }).catch(() => named);
}

/** @throws ShoalError `backup-newer` and `backup-other-cluster` unless forced; `cluster-name-mismatch` */
export function checkRestore(
  backup: BackupContentView,
  present: PresentCluster | undefined,
  configuredName: string,
  force: boolean,
): void {
  if (!force && compareVersions(backup.version, version) > 0) {
    throw new ShoalError(
      'backup-newer',
      `The backup was made by Shoal ${backup.version}, but this is Shoal ${version}`,
      {
        hint: `Install Shoal ${backup.version} first. The data format is the same, so --force restores it anyway.`,
      },
    );
  }
  if (!force && present !== undefined && present.id !== backup.clusterId && !present.isEmpty) {
    throw new ShoalError(
      'backup-other-cluster',
      `The backup is from cluster ${backup.clusterId}, but this controller manages cluster ${present.id}`,
      { hint: 'Nothing was changed. To replace this cluster and lose contact with its nodes, add --force.' },
    );
  }
  if (backup.clusterName !== configuredName) {
    throw new ShoalError(
      'cluster-name-mismatch',
      `The backup is from cluster "${backup.clusterName}", but the configuration names "${configuredName}"`,
      {
        hint: `Set cluster.name to "${backup.clusterName}" in controller.yaml, then run this command again.`,
      },
    );
  }
}
