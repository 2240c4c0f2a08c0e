import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterIdentity } from './cluster-identity.js';
import type { ServerCertificate } from './server-certificate.js';

export interface CaRenewalDeps {
  readonly store: Store;
  readonly cluster: Pick<ClusterIdentity, 'authority'>;
  readonly serverCertificate: Pick<ServerCertificate, 'renewWhenDue'>;
}

/** Makes this controller use and present the stored renewal of the cluster's CA, if there is one. */
export async function loadCaRenewal({ store, cluster, serverCertificate }: CaRenewalDeps): Promise<void> {
  const stored = await getJson<string>(store, keys.caRenewal);
  if (stored === undefined) return;
  cluster.authority.useRenewal(stored.value);
  await serverCertificate.renewWhenDue();
}

/** Extends the cluster's CA to ten years after `now`. */
export async function renewClusterCa(deps: CaRenewalDeps, now: number): Promise<void> {
  const renewalPem = await deps.cluster.authority.issueRenewal(now);
  await deps.store.transact({ writes: [putJson(keys.caRenewal, renewalPem)] });
  await loadCaRenewal(deps);
}
