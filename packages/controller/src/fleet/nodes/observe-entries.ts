import { ShoalError } from '@shoal/common';
import type { DrainRequests } from './drain-requests.js';
import { awaitedUpgrade, type Entry } from './node-entry.js';
import { observeNode, type RolloutQuery, servicesOf } from './observe.js';
import type { ObservedNode, Presence } from './observed-node.js';
import type { OwnManifestsDeps } from './own-services.js';
import { ownManifests, ownReport } from './own-services.js';
import { isOutstanding } from './presence.js';
import { withPrimariesLast } from './primaries-last.js';
import { entryOf, rollbackRevision, targetRevision } from './service-targets.js';

interface Sources extends OwnManifestsDeps {
  readonly drains: Pick<DrainRequests, 'get'>;
  readonly presence: (entry: Entry) => Presence;
}

/** Collects what a rollout needs to know. It sees only the nodes that have its services, and on those only these services. */
export function observeEntries(
  entries: ReadonlyMap<string, Entry>,
  { owner, others, ranks, instances, touched }: RolloutQuery,
  sources: Sources,
): Map<string, ObservedNode> {
  const { targets, drains, presence } = sources;
  const { revision, services } = owner;
  const manifestOf = ownManifests(services, sources);
  const observed = new Map<string, ObservedNode>();
  // Once the rollout has succeeded, nothing else shows that an offline node still has to lose a service.
  const late = new Set(owner.nodes.flatMap(({ node, status }) => (status === 'offline' ? node : [])));
  for (const [name, entry] of entries) {
    const target = targets.get(name);
    const before = (service: string): number => rollbackRevision(target, service, revision, targets.good);
    const [next, back] = [manifestOf(entry, () => revision), manifestOf(entry, before)];
    const set = services.flatMap((service) => entryOf(target?.services, service) ?? []);
    const hasServices = [next, back].some((one) => ShoalError.is(one) || servicesOf(one).length > 0);
    if (services.length === 0 || !(hasServices || set.length > 0 || target?.suspended || late.has(name)))
      continue;
    // After a recovery, the node may run services that the controller has never seen, and would lose them.
    const unknown = target?.suspended ? (entry.measured?.changes ?? []).map(({ service }) => service) : [];
    const desired = manifestOf(entry, (service) => targetRevision(target, service, targets.good));
    const attempt = Math.max(0, ...set.map((one) => one.attempt)) || (target?.restAttempt ?? 0);
    const other = others.get(name);
    const known = {
      presence: presence(entry),
      needsUpgrade: awaitedUpgrade(entry),
      site: entry.record.site,
      drainAsked: drains.get(name),
      attempt: target?.attempt ?? 0,
      good: Math.max(0, ...services.map(before)),
      revision,
      next,
      back,
      rank: ranks.get(name) ?? 0,
      instances: instances.get(name),
      touched,
      ...ownReport(
        {
          measured: entry.measured,
          lastEvent: entry.session?.lastEvent,
          isOutstanding: isOutstanding(entry),
        },
        { services: [...services, ...unknown], attempt, desired, known: [next, back] },
      ),
    };
    observed.set(name, { ...observeNode(known), ...(other && { other }) });
  }
  return withPrimariesLast(observed);
}
