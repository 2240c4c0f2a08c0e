import { pagesUnder, putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import type { Store, Write } from '../base/store/store.js';
import type { Header } from '../fleet/rollout/stored.js';
import type { NodeRecord } from '../records/cluster/node-record.js';
import type { RevisionRecord } from '../records/manifests/revisions.js';
import { useWrites } from '../records/vault/secrets.js';
import type { Snapshot } from './snapshot.js';

/** The writes that change the store from `local` to `next`. Unchanged values must be the same objects. */
export async function decisionWrites(store: Store, local: Snapshot, next: Snapshot): Promise<Write[]> {
  const changed = new Map([...next].filter(([key, value]) => local.get(key) !== value));
  const gone = [...local.keys()].filter((key) => !next.has(key));
  for (const { name } of local.under<NodeRecord>(keys.nodes)) {
    if (!next.has(keys.node(name))) gone.push(keys.report(name));
  }
  // The backup's progress of a rollout is outdated once the rollout has another status.
  for (const { revision } of local.under<Header>(keys.rollouts)) {
    if (!changed.has(keys.rollout(revision))) continue;
    for await (const page of pagesUnder(store, keys.rolloutNodes(revision)))
      gone.push(...page.map(({ key }) => key));
  }
  return [
    ...[...changed].map(([key, value]) => putJson(key, value)),
    ...gone.map((key): Write => ({ type: 'delete', key })),
    ...next
      .under<RevisionRecord>(keys.revisions)
      .filter(({ number }) => changed.has(keys.revision(number)))
      .flatMap(({ secrets = {}, number }) => useWrites(secrets, number)),
  ];
}
