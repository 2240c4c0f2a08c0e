import { ShoalError } from '@shoal/common';
import { putJson } from '../store/json.js';
import type { EtcdClient } from './client.js';
import type { CallOptions } from './connection.js';

/** Only the cluster that owns the prefix can decrypt this key. */
const ownerKey = 'owner';

/**
 * Returns true if the prefix belongs to this cluster, and false if it is empty.
 * @throws ShoalError `etcd-prefix-taken`
 */
export async function checkPrefix(client: EtcdClient, options?: CallOptions): Promise<boolean> {
  const { keys } = client;
  const {
    pairs: [owner],
    header,
  } = await client.read({ from: keys.full(ownerKey) }, 0, options);
  if (owner !== undefined) {
    if (keys.tryOpen(owner) !== undefined) return true;
    throw new ShoalError(
      'etcd-prefix-taken',
      `The prefix ${keys.prefix} in etcd belongs to a cluster with another secrets.key`,
      {
        hint: 'For a separate cluster, choose another store.etcd.prefix. To join that cluster, use shoal controller add.',
      },
    );
  }
  const {
    pairs: [other],
  } = await client.read({ ...keys.under(''), limit: 1, keysOnly: true }, header.revision, options);
  if (other === undefined) return false;
  throw new ShoalError(
    'etcd-prefix-taken',
    `The prefix ${keys.prefix} in etcd has keys that aren't from this cluster, such as ${JSON.stringify(other.key.toString())}`,
    { hint: 'Nothing was changed. Choose another store.etcd.prefix, or remove those keys.' },
  );
}

/**
 * Marks an empty prefix as this cluster's. Call it before the first write.
 * @throws ShoalError `etcd-prefix-taken`
 */
export async function claimPrefix(client: EtcdClient): Promise<void> {
  while (!(await checkPrefix(client))) {
    await client.txn({
      when: [{ key: ownerKey, createRevision: 0 }],
      writes: [putJson(ownerKey, { layout: 1 })],
    });
  }
}
