import { ShoalError, serviceHash } from '@shoal/common';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import { entryAt } from '../../records/manifests/mixed-manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import { isSettled } from '../nodes/report.js';
import { firstTarget } from '../nodes/service-targets.js';
import type { ServiceTarget, Target, TargetSources } from '../nodes/targets.js';
import { desiredManifest } from '../nodes/targets.js';
import type { ServiceVersions } from './service-versions.js';

export interface KeepTargetsDeps extends TargetSources {
  readonly nodes: Pick<Nodes, 'place' | 'measured'>;
  readonly manifests: Pick<Manifests, 'at' | 'mixed'>;
}

/** The changes of these nodes' targets that no rollout makes: a new node gets one, and settled entries are removed. */
export function keptTargets(
  names: Iterable<string>,
  versions: ServiceVersions,
  deps: KeepTargetsDeps,
): Target[] {
  if (versions.lastSuccess === 0) return [];
  const running = new Set(versions.running.map(({ revision }) => revision));
  return [...names].flatMap((node) => {
    const [place, target] = [deps.nodes.place(node), deps.targets.get(node)];
    if (place === undefined || target?.suspended) return [];
    if (target === undefined) return firstTarget(node);
    const ended = Object.entries(target.services).filter(
      ([name, entry]) =>
        !running.has(entry.rollout) && !isLeftover(place, name, entry, versions, deps.manifests),
    );
    return withoutSettled(target, ended, (name, entry) => runsEntry(place, name, entry, deps));
  });
}

/**
 * Removes entries that ask for the good version, which the node gets anyway. A node that returns after several rollouts then
 * changes all their services in one attempt, in the order of their needs. Returns nothing if the target stays as it is.
 */
function withoutSettled(
  target: Target,
  entries: readonly (readonly [string, ServiceTarget])[],
  runs: (service: string, entry: ServiceTarget) => boolean,
): Target[] {
  // A rollback and an accepted version skip the gate, so their entries are needed until the node runs them.
  const settled = new Map(
    entries.filter(([name, entry]) => !(entry.undo || entry.isAccepted) || runs(name, entry)),
  );
  if (settled.size === 0) return [];
  const open = [...settled].flatMap(([name, entry]) => (runs(name, entry) ? [] : entry.attempt));
  const services = Object.fromEntries(Object.entries(target.services).filter(([name]) => !settled.has(name)));
  return [{ ...target, services, restAttempt: Math.max(target.restAttempt, ...open) }];
}

/** Whether the entry keeps the node from the service's good version. */
export function isLeftover(
  place: NodePlace,
  service: string,
  { revision, keepOut }: ServiceTarget,
  versions: ServiceVersions,
  manifests: Pick<Manifests, 'at'>,
): boolean {
  const [own, good] = [revision, versions.goodOf(service)].map((one) =>
    hashAt(place, service, one, manifests),
  );
  return own !== good || keepOut?.includes(service) === true;
}

function runsEntry(
  place: NodePlace,
  service: string,
  { revision }: ServiceTarget,
  deps: KeepTargetsDeps,
): boolean {
  const measured = deps.nodes.measured(place.name);
  if (measured === null) return false;
  if (measured.changes === undefined) {
    const desired = desiredManifest(place, deps);
    return !ShoalError.is(desired) && measured.runningHash === desired?.hash;
  }
  const change = measured.changes.find((one) => one.service === service);
  const isQuiet = change === undefined || (isSettled(change) && change.failed?.failure.undone !== false);
  const running = change?.runningHash ?? serviceHash(undefined);
  return isQuiet && running === hashAt(place, service, revision, deps.manifests);
}

function hashAt(
  place: NodePlace,
  service: string,
  revision: number,
  manifests: Pick<Manifests, 'at'>,
): string {
  return serviceHash(entryAt(manifests.at(place, revision), service));
}
