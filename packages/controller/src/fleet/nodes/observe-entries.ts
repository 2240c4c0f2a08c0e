import type { Manifests } from '../../records/manifests/manifests.js';
import type { Vault } from '../../records/vault/vault.js';
import { agentTooOld } from './agent-too-old.js';
import type { DrainRequests } from './drain-requests.js';
import type { Entry } from './node-entry.js';
import { observeNode, type RolloutQuery } from './observe.js';
import type { ObservedNode, Presence } from './observed-node.js';
import { isOutstanding } from './presence.js';
import type { Targets } from './targets.js';

interface Sources {
  readonly manifests: Pick<Manifests, 'at'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly drains: Pick<DrainRequests, 'get'>;
  readonly vault: Pick<Vault, 'sealedBytes'>;
  readonly presence: (entry: Entry) => Presence;
}

/** Collects what a rollout needs to know about each node. */
export function observeEntries(
  entries: ReadonlyMap<string, Entry>,
  { revision, back, ranks, instances, touched }: RolloutQuery,
  { manifests, targets, drains, vault, presence }: Sources,
): Map<string, ObservedNode> {
  const observed = new Map<string, ObservedNode>();
  for (const [name, entry] of entries) {
    const { record, measured } = entry;
    const next = manifests.at(record, revision);
    const known = {
      presence: presence(entry),
      site: record.site,
      measured,
      lastEvent: entry.session?.lastEvent,
      drainAsked: drains.get(name),
      target: targets.get(name),
      revision,
      next: agentTooOld(entry.session, next, vault) ?? next,
      back: manifests.at(record, back(name)),
      rank: ranks.get(name) ?? 0,
      instances: instances?.get(name),
      touched,
      isOutstanding: isOutstanding(entry),
    };
    observed.set(name, observeNode(known));
  }
  return observed;
}
