import {
  hasSurge,
  type PoolTarget,
  servingMembers,
  type TemplateMember,
  withOwnPorts,
  withSurges,
} from '@shoal/common';
import type { PoolMember } from '../../membership/pool.js';
import { runsRefused } from '../../membership/refused-tag.js';
import {
  isHolding,
  phaseOf,
  type ReleasePhase,
  revisionIdOf,
  versionOf,
} from '../../membership/release-tags.js';

export type Instance = TemplateMember & PoolMember;

/** Which requests for a service a load balancer asks its agent about. Templates see these numbers. */
export const askLevels = { none: 0, assets: 1, all: 2 } as const;

/** By service. */
export type AskLevels = Readonly<Record<string, number>>;

/** Instances that run the same version, so one can answer for all. */
export interface VersionGroup {
  readonly id: string;
  readonly instances: readonly Instance[];
  /** It is being drained, so it only gets the assets that no other has. */
  readonly isLeaving: boolean;
}

/** An agent that is offline can't end its phase. */
function livePhase({ tags, isOffline }: Instance, service: string): ReleasePhase | undefined {
  return isOffline ? undefined : phaseOf(tags, service);
}

/** The instance that a service's requests wait for; undefined if none restarts, or another one can answer. */
export function awaitedInstance(members: readonly Instance[], service: string): Instance | undefined {
  const pool = servingMembers(members, service);
  const restarts = (one: Instance): boolean => isHolding(livePhase(one, service));
  const isServed = pool.some((one) => !restarts(one) && one.services[service] !== 'unhealthy');
  return isServed ? undefined : pool.find(restarts);
}

/** One of `askLevels`: all requests during a restart, and assets while several versions may serve. */
export function askLevel(members: readonly Instance[], service: string): number {
  const running = members.filter(({ services }) => Object.hasOwn(services, service));
  if (awaitedInstance(running, service) !== undefined) return askLevels.all;
  const areSeveral = running.length > 1 || running.some(hasSurge);
  const isChanging = running.some((one) => livePhase(one, service) !== undefined);
  // At the same revision, only overrides make versions differ, and those last.
  const revisions = new Set(running.map(({ tags }) => revisionIdOf(tags)));
  const isMixed = revisions.size > 1 && new Set(running.map((one) => versionId(one, service))).size > 1;
  return areSeveral && (isChanging || isMixed) ? askLevels.assets : askLevels.none;
}

/** Where to look for an asset: in the pool first, then at instances that have just left it for a change. */
export function assetSources(members: readonly Instance[], target: PoolTarget): VersionGroup[] {
  const { service, port } = target;
  const instances = withOwnPorts(withSurges(members, target), target);
  const leaving = instances.filter(
    (one) => livePhase(one, service) === 'draining' && !runsRefused(one.tags, service),
  );
  const groups = new Map<string, Instance[]>();
  for (const one of new Set([...servingMembers(instances, service), ...leaving])) {
    const phase = livePhase(one, service);
    const id = phase === undefined ? versionId(one, service) : `${one.name} ${one.port ?? port} ${phase}`;
    const group = groups.get(id) ?? [];
    group.push(one);
    groups.set(id, group);
  }
  return [...groups].map(([id, instances]) => ({
    id,
    instances,
    isLeaving: instances.every((one) => leaving.includes(one)),
  }));
}

function versionId({ tags }: Instance, service: string): string {
  return versionOf(tags, service) ?? `revision ${revisionIdOf(tags)}`;
}
