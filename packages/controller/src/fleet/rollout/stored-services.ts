import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { Manifests } from '../../records/manifests/manifests.js';
import { Revisions } from '../../records/manifests/revisions.js';
import { placeOf } from '../nodes/place-index.js';
import { Targets } from '../nodes/targets.js';
import { ServiceChanges } from './service-changes.js';
import type { RolloutState } from './state.js';

/** The services that a rollout of a whole revision changes, in a store that no controller uses yet. */
export async function servicesChangedIn(
  store: Store,
  { from, revision }: Pick<RolloutState, 'from' | 'revision'>,
): Promise<string[]> {
  const places = (await listJson<NodeRecord>(store, keys.nodes)).map(placeOf);
  // The manifests are only compared, so they need no identity.
  const manifests = new Manifests(store, new Revisions(store), { id: '', privateKeyPem: '' });
  const targets = new Targets();
  const changes = new ServiceChanges(
    { manifests, nodes: { places: () => places }, targets },
    { head: targets.head, current: [] },
  );
  return [...(await changes.between(from, revision))].sort();
}
