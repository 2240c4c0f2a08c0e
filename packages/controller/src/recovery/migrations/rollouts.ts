import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { Policy } from '../../fleet/rollout/policy.js';
import { owning } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { changedIn } from '../../fleet/rollout/stored-services.js';
import type { Head, RevisionRecord } from '../../records/manifests/revisions.js';
import { type Lacking, rewrite } from './rewrite.js';

/** Format 3 added `watchMs`, and format 5 `services`. */
type OldHeader = Lacking<Omit<Header, 'policy'>, 'services'> & {
  readonly policy: Lacking<Policy, 'watchMs'>;
};

/** Each rollout gets its services, and the time of its watch. It needs the summaries of the revisions. */
export async function completeRollouts(store: Store): Promise<void> {
  const { latest, open = [] } = (await getJson<Head>(store, keys.head))?.value ?? {};
  const servicesOf = async (header: OldHeader): Promise<readonly string[]> => {
    const { revision, from } = header;
    // These can still change nodes, so they must also own the services that follow from the edited ones.
    const isCurrent = revision === latest || open.includes(revision);
    if (isCurrent && (from === 0 || (await store.get(keys.revision(from))) !== undefined))
      return owning(await changedIn(store, [from], revision)).services;
    return (await getJson<RevisionRecord>(store, keys.revision(revision)))?.value.summary.services ?? [];
  };
  await rewrite<OldHeader, Header>(store, keys.rollouts, async (old) => ({
    ...old,
    services: old.services ?? (await servicesOf(old)),
    policy: { watchMs: 0, ...old.policy },
  }));
}
