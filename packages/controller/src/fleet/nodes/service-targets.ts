import { groupBy } from '@shoal/common';
import type { GoodVersions } from '../../records/manifests/revisions.js';
import { goodRevision } from '../../records/manifests/revisions.js';
import type { ServiceTarget, Target, TargetChange } from './targets.js';

/** A node's target for some of its services. */
export interface TargetPart extends Omit<TargetChange, 'good'> {
  /** Empty: all that no other part names. */
  readonly names: readonly string[];
}

/** What a rollout owns. */
export interface Ownership {
  readonly revision: number;
  readonly services: readonly string[];
}

/** Names come from users, and could be `constructor`. */
export function entryOf<T>(record: Readonly<Record<string, T>> | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}

/** The target of a node that has just joined. */
export function firstTarget(node: string): Target {
  return { node, services: {}, attempt: 1, restAttempt: 1 };
}

/** The revision from which the node should have the service. */
export function targetRevision(target: Target | undefined, service: string, good: GoodVersions): number {
  return entryOf(target?.services, service)?.revision ?? goodRevision(good, service);
}

/**
 * The revision that a service returns to on a node if the rollout of revision `rollout` fails. Usually that is its last
 * good version. But where an earlier rollout has left its version running, as a canary that was replaced does, the node always
 * returns to that. It is what served there, and an older version might not read the data that it has written.
 */
export function rollbackRevision(
  target: Target | undefined,
  service: string,
  rollout: number,
  good: GoodVersions,
): number {
  const entry = entryOf(target?.services, service);
  if (entry === undefined) return target?.suspended?.good ?? goodRevision(good, service);
  return entry.rollout === rollout ? entry.before : entry.good;
}

/**
 * The target after a rollout has changed its own services in it. `has`: whether the node has a service in a revision. One that
 * it neither has nor gets needs no entry.
 */
export function withChange(
  target: Target | undefined,
  { node, ...change }: TargetChange,
  owner: Ownership,
  good: GoodVersions,
  has: (service: string, revision: number) => boolean,
): Target {
  const entries = owner.services.flatMap((name): [string, ServiceTarget][] => {
    // The state machine knows one revision to return to, but each service has its own.
    const before = rollbackRevision(target, name, owner.revision, good);
    const revision = change.undo ? before : owner.revision;
    const isProved = change.good === owner.revision;
    const versions = [owner.revision, before, goodRevision(good, name)];
    if (!entryOf(target?.services, name) && !versions.some((one) => has(name, one))) return [];
    return [
      [name, { ...change, revision, good: isProved ? revision : before, before, rollout: owner.revision }],
    ];
  });
  return {
    node,
    services: { ...target?.services, ...Object.fromEntries(entries) },
    attempt: Math.max(change.attempt, target?.attempt ?? 0),
    restAttempt: target?.restAttempt ?? change.attempt,
    ...(change.revision === 0 && { suspended: { good: 0 } }),
  };
}

/**
 * Groups the services by the rollout that has set their target, with the last request last. `present`: the services in the
 * node's manifest. Those without an entry form one more part for each good revision, because the agent takes a change with a
 * lower revision than the service's last one for a rollback.
 */
export function partsOf(target: Target, present: readonly string[], good: GoodVersions): TargetPart[] {
  const { node, services, restAttempt } = target;
  const parts = new Map<number, TargetPart>();
  for (const [name, entry] of Object.entries(services)) {
    const { names = [], revision = 0 } = parts.get(entry.rollout) ?? {};
    const merged = { names: [...names, name], revision: Math.max(revision, entry.revision) };
    parts.set(entry.rollout, { node, ...entry, ...merged });
  }
  const others = present.filter((name) => !Object.hasOwn(services, name));
  // The part without names also has the services that the node should lose.
  const rests = new Map<number, string[]>([
    ...groupBy(others, (name) => goodRevision(good, name)),
    [good.active, []],
  ]);
  const rest = [...rests].map(([revision, names]) => ({
    node,
    names,
    revision,
    attempt: restAttempt,
    undo: false,
  }));
  return [...rest, ...parts.values()].sort((a, b) => a.attempt - b.attempt);
}

/** The revisions that a target refers to. */
export function revisionsIn({ services, suspended }: Target): number[] {
  const own = Object.values(services).flatMap(({ revision, before }) => [revision, before]);
  return [...own, suspended?.good ?? 0].filter(Boolean);
}
