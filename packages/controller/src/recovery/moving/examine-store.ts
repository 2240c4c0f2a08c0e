import { ShoalError } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import type { EtcdHealth } from '../../base/etcd/index.js';
import { keys } from '../../base/store/keys.js';
import { requireSealingKey } from '../../records/vault/sealing-key.js';
import { withEtcd } from '../backup/etcd-access.js';
import { refuseEmbeddedStore, refuseMovedStore } from '../backup/shared-store.js';
import { refuseStorePointer } from '../backup/store-pointer.js';

/** etcd as one controller's host sees it. */
export interface EtcdReport extends EtcdHealth {
  readonly prefix: string;
  /** The name of the leading controller. */
  readonly leader: string | null;
}

/**
 * Checks that the cluster is in the configured store, without a running controller and without writing.
 * @returns undefined for the embedded store
 * @throws ShoalError with the reason why the controller can't use the store
 */
export async function examineStore({ store, dataDir }: BaseConfig): Promise<EtcdReport | undefined> {
  if (store?.etcd === undefined) {
    refuseStorePointer(dataDir);
    return undefined;
  }
  refuseEmbeddedStore(dataDir);
  return withEtcd(store.etcd, await requireSealingKey(dataDir), async (etcd) => {
    const { prefix } = etcd;
    await refuseMovedStore(etcd.store);
    if ((await etcd.store.get(keys.cluster)) === undefined) {
      throw new ShoalError('etcd-cluster-missing', `There is no cluster in etcd under ${prefix}`, {
        hint: 'Check store.etcd. If etcd has lost its data, use "shoal restore".',
      });
    }
    return { prefix, leader: await etcd.leader(), ...(await etcd.health()) };
  });
}
