import { ShoalError } from '@shoal/common';
import { commitWithRetry, getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { type NodeCertificate, type NodeRecord, nodeId } from '../../records/cluster/node-record.js';

/** A removed node whose services had certificates from the cluster's CA, key `removed-nodes/<id>`. */
export interface RemovedNode {
  /** See `nodeId`. */
  readonly id: string;
  readonly name: string;
  /** Oldest first. */
  readonly certificates: readonly NodeCertificate[];
}

/**
 * Records a certificate for one of the node's services, so that it can be revoked.
 * @throws ShoalError `not_found` if the node was removed meanwhile
 */
export function recordSerial(
  store: Store,
  node: string,
  issued: NodeCertificate,
  now: number,
): Promise<void> {
  return commitWithRetry(store, keys.node(node), async () => {
    const record = await getJson<NodeRecord>(store, keys.node(node));
    if (record === undefined) throw new ShoalError('node-unknown', `There is no node "${node}"`);
    const key = keys.serviceSerials(nodeId(record.value));
    const stored = await getJson<NodeCertificate[]>(store, key);
    const valid = stored?.value.filter(({ notAfter }) => notAfter > now) ?? [];
    const compare = [
      { key: keys.node(node), modRevision: record.modRevision },
      { key, modRevision: stored?.modRevision ?? 0 },
    ];
    return { result: undefined, transaction: { compare, writes: [putJson(key, [...valid, issued])] } };
  });
}
