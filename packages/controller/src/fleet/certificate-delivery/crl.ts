import type { CertificateAuthority, Logger } from '@shoal/common';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { RemovedNode } from '../nodes/service-serials.js';

/** Key `service-crl`. It is stored because each signature differs, and services reload when their file changes. */
export interface StoredCrl {
  readonly pem: string;
  readonly caFingerprint: string;
  readonly nodeIds: readonly string[];
}

/** Such a list has 330 kB. */
const maxSerials = 5000;

/** The serials that haven't expired. Each node's newest come first, because agents delete the keys of the others. */
export function serialsOf(nodes: readonly RemovedNode[], now: number): string[] {
  return nodes
    .flatMap(({ certificates }) => certificates.toReversed().map((one, age) => ({ ...one, age })))
    .filter(({ notAfter }) => notAfter > now)
    .sort((a, b) => a.age - b.age || b.notAfter - a.notAfter)
    .map(({ serial }) => serial);
}

/** The CRL of the CA for services. It is issued again if the CA has changed, or one of the nodes isn't in it yet. */
export async function updateCrl(
  { store, logger, now }: { readonly store: Store; readonly logger: Logger; readonly now: () => number },
  authority: CertificateAuthority,
  added: readonly RemovedNode[],
): Promise<StoredCrl> {
  const stored = (await getJson<StoredCrl>(store, keys.serviceCrl))?.value;
  const ids = new Set([...(stored?.nodeIds ?? []), ...added.map(({ id }) => id)]);
  if (stored?.caFingerprint === authority.fingerprint && stored.nodeIds.length === ids.size) return stored;
  const nodes = (await listJson<RemovedNode>(store, keys.removedNodes)).filter(({ id }) => ids.has(id));
  const serials = serialsOf(nodes, now());
  if (serials.length > maxSerials)
    logger.warn({ omitted: serials.length - maxSerials }, 'the list of revoked certificates is full');
  const pem = await authority.issueCrl(serials.slice(0, maxSerials), now());
  const crl = {
    pem,
    caFingerprint: authority.fingerprint,
    nodeIds: [...new Set([...nodes, ...added].map(({ id }) => id))],
  };
  const expired = nodes.filter((node) => serialsOf([node], now()).length === 0);
  await store.transact({ writes: [putJson(keys.serviceCrl, crl)] });
  for (const { id } of expired)
    await store.transact({ writes: [{ type: 'delete', key: keys.removedNode(id) }] });
  return crl;
}
