import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { Manifests } from '../../records/manifests/manifests.js';
import { Revisions } from '../../records/manifests/revisions.js';
import { placeOf } from '../nodes/place-index.js';
import { Targets } from '../nodes/targets.js';
import { ServiceChanges } from './service-changes.js';
import { ServiceVersions } from './service-versions.js';

/** The services in which any of the `others` differs from `revision`, in a store that no controller uses yet. */
export async function changedIn(
  store: Store,
  others: readonly number[],
  revision: number,
): Promise<string[]> {
  const places = (await listJson<NodeRecord>(store, keys.nodes)).map(placeOf);
  // The manifests are only compared, so they need no identity.
  const manifests = new Manifests(store, new Revisions(store), { id: '', privateKeyPem: '' });
  const targets = new Targets();
  const deps = { manifests, nodes: { places: () => places }, targets };
  const changes = new ServiceChanges(deps, () => new ServiceVersions({ latest: 0, active: 0 }, [], deps));
  const found: string[] = [];
  for (const other of others) found.push(...(await changes.between(other, revision)));
  return [...new Set(found)].sort();
}
