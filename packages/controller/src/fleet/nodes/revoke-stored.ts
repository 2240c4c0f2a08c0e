import { ShoalError } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import {
  mergeCertificates,
  type NodeCertificate,
  type NodeRecord,
  nodeId,
} from '../../records/cluster/node-record.js';
import type { RemovedNode } from './service-serials.js';

/** How often a removal is retried if the node's record changes at the same time. */
const attempts = 20;

/**
 * Deletes a node from the store and revokes its certificates, including one that was issued just now. Returns
 * them, and those of its services. `used`: those that it connected with, which a restored record may lack.
 * `mayReturn`: its host can enroll again with the same token.
 *
 * @throws ShoalError `conflict` if its record kept changing
 */
export async function revokeStored(
  store: Store,
  name: string,
  used: readonly NodeCertificate[],
  mayReturn = false,
): Promise<{ certificates: readonly NodeCertificate[]; removed: readonly RemovedNode[] }> {
  const own = [keys.node(name), keys.target(name), keys.drain(name), keys.report(name), keys.nodeAhead(name)];
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const stored = await getJson<NodeRecord>(store, keys.node(name));
    const certificates = mergeCertificates(stored?.value.certificates ?? [], used);
    const id = stored === undefined ? name : nodeId(stored.value);
    const serials = await getJson<NodeCertificate[]>(store, keys.serviceSerials(id));
    const removed: RemovedNode[] = serials === undefined ? [] : [{ id, name, certificates: serials.value }];
    const { committed } = await store.transact({
      compare: [
        { key: keys.node(name), modRevision: stored?.modRevision ?? 0 },
        { key: keys.serviceSerials(id), modRevision: serials?.modRevision ?? 0 },
      ],
      writes: [
        ...[...own, keys.serviceSerials(id)].map((key) => ({ type: 'delete', key }) as const),
        ...removed.map((one) => putJson(keys.removedNode(id), one)),
        ...certificates.map((certificate) =>
          putJson(keys.revokedSerial(certificate.serial), {
            ...certificate,
            node: name,
            ...(mayReturn && { mayReturn }),
          }),
        ),
      ],
    });
    if (committed) return { certificates, removed };
  }
  throw new ShoalError('node-record-busy', `Node "${name}" kept changing while it was being removed`, {
    hint: 'Try again.',
  });
}
