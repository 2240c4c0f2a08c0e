import { ShoalError } from '@shoal/common';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import type { DrainRequests } from './drain-requests.js';
import { awaitedUpgrade, type Entry } from './node-entry.js';
import type { KnownForRollout } from './observe.js';
import { observeNode, type RolloutQuery } from './observe.js';
import type { ObservedNode, Presence } from './observed-node.js';
import { withOwnServices } from './own-services.js';
import { isOutstanding } from './presence.js';
import { withPrimariesLast } from './primaries-last.js';
import { revisionBefore } from './service-targets.js';
import type { Target, Targets } from './targets.js';
import { desiredManifest, manifestWith } from './targets.js';

interface Sources {
  readonly manifests: Pick<Manifests, 'mixed'>;
  readonly targets: Pick<Targets, 'get' | 'exceptionsOf' | 'head'>;
  readonly drains: Pick<DrainRequests, 'get'>;
  readonly presence: (entry: Entry) => Presence;
}

/** Collects what a rollout needs to know about each node. A partial one only sees the nodes with its services. */
export function observeEntries(
  entries: ReadonlyMap<string, Entry>,
  query: RolloutQuery,
  sources: Sources,
): Map<string, ObservedNode> {
  const { revision, ranks, instances, touched, owner } = query;
  const { targets, drains, presence } = sources;
  const observed = new Map<string, ObservedNode>();
  for (const [name, entry] of entries) {
    const { record, measured } = entry;
    const exceptions = targets.exceptionsOf(name);
    const { next, back, good } = versionsOf(record, exceptions, query, sources);
    const known = {
      presence: presence(entry),
      needsUpgrade: awaitedUpgrade(entry),
      site: record.site,
      measured,
      lastEvent: entry.session?.lastEvent,
      drainAsked: drains.get(name),
      target: targets.get(name),
      revision,
      next,
      back,
      rank: ranks.get(name) ?? 0,
      instances: instances?.get(name),
      touched,
      isOutstanding: isOutstanding(entry),
    };
    const isShared = owner?.isPartial === true || exceptions !== undefined;
    if (!isShared && !owner?.isLimited) {
      observed.set(name, observeNode(known));
      continue;
    }
    const isOwn = (service: string): boolean => owner?.services?.includes(service) ?? true;
    const hasOwn = (one: typeof next): boolean =>
      ShoalError.is(one)
        ? owner?.services?.length !== 0
        : !!one?.manifest.services.some((service) => isOwn(service.name));
    if (
      owner?.isPartial &&
      !hasOwn(next) &&
      !hasOwn(back) &&
      !hasException(known.target, isOwn) &&
      !hasOwn(desiredManifest(record, sources))
    )
      continue;
    const other = query.others?.get(name);
    observed.set(name, {
      ...observeNode(withOwnServices(known, isOwn, isShared)),
      ...(good !== undefined && { good }),
      ...(other && { other }),
    });
  }
  return withPrimariesLast(observed);
}

/** The node's manifest with the rollout's change, and without it. The other services stay as their targets are. */
function versionsOf(
  place: NodePlace,
  exceptions: ServiceRevisions | undefined,
  { revision, back, owner }: RolloutQuery,
  { manifests, targets }: Sources,
): Pick<KnownForRollout, 'next' | 'back'> & { readonly good?: number } {
  if (!owner?.isPartial)
    return {
      next: manifests.mixed(place, revision, exceptions),
      back: manifests.mixed(place, back(place.name), exceptions),
    };
  const { services = [] } = owner;
  const target = targets.get(place.name);
  const before = (name: string): number => revisionBefore(target, name, revision, targets.head);
  const at = (revisionOf: (name: string) => number) =>
    manifestWith(place, services, revisionOf, { manifests, targets });
  return { next: at(() => revision), back: at(before), good: Math.max(0, ...services.map(before)) };
}

function hasException(target: Target | undefined, isOwn: (service: string) => boolean): boolean {
  return Object.keys(target?.services ?? {}).some(isOwn);
}
