import type { Head } from '../../records/manifests/revisions.js';
import { activeRevision, baseRevision } from '../../records/manifests/revisions.js';
import type { ServiceTarget, Target, TargetChange } from './targets.js';

/** A node's target for some of its services. */
export interface TargetPart extends Omit<Target, 'services'> {
  /** Empty: all that no other part names. */
  readonly names: readonly string[];
}

/** The target of one service. */
export function targetOf(target: Target, service: string): Omit<Target, 'node' | 'services'> {
  return entryOf(target.services, service) ?? target;
}

/** Names come from users, and could be `constructor`. */
export function entryOf<T>(record: Readonly<Record<string, T>> | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}

/** The number of the last request to the node. */
export function lastAttempt(target: Target | undefined): number {
  if (target?.services === undefined) return target?.attempt ?? 0;
  return Math.max(target.attempt, ...Object.values(target.services).map(({ attempt }) => attempt));
}

/** Groups the services by the rollout that has set their target. The last request comes last. */
export function partsOf({ services = {}, ...base }: Target): TargetPart[] {
  const parts = new Map<number, TargetPart>();
  for (const [name, entry] of Object.entries(services)) {
    const { names = [], revision = 0 } = parts.get(entry.rollout) ?? {};
    const merged = { names: [...names, name], revision: Math.max(revision, entry.revision) };
    parts.set(entry.rollout, { node: base.node, ...entry, ...merged });
  }
  return [{ ...base, names: [] }, ...parts.values()].sort((a, b) => a.attempt - b.attempt);
}

/** The services that must not return to their old version on the node. */
export function keptOut(target: Target): string[] {
  const named = new Set(partsOf(target).flatMap(({ keepOut = [] }) => keepOut));
  return [...named].filter((name) => targetOf(target, name).keepOut?.includes(name));
}

/** The revision that a service returns to on a node if the partial rollout of `rollout` fails. */
export function revisionBefore(
  target: Target | undefined,
  service: string,
  rollout: number,
  head: Head,
): number {
  const entry = entryOf(target?.services, service);
  if (entry?.rollout === rollout) return entry.before;
  const active = activeRevision(head, service);
  const { revision = active, good = 0 } = entry ?? (entryOf(head.services, service) ? {} : (target ?? {}));
  return revision === active || good === 0 ? active : good;
}

/** What a rollout owns. */
export interface Ownership {
  readonly revision: number;
  readonly services: readonly string[];
  readonly isPartial?: true;
}

/** The target after a rollout has changed its own part of it. */
export function withChange(
  target: Target | undefined,
  change: TargetChange,
  owner: Ownership,
  head: Head,
): Target {
  if (!owner.isPartial) return target?.services ? { ...change, services: target.services } : change;
  const { node, ...wanted } = change;
  const entries = owner.services.map((name): [string, ServiceTarget] => {
    const before = revisionBefore(target, name, owner.revision, head);
    const revision = change.undo ? before : owner.revision;
    const good = change.good === owner.revision ? revision : before;
    return [name, { ...wanted, revision, good, before, rollout: owner.revision }];
  });
  const base = target ?? { node, revision: baseRevision(head), good: 0, attempt: 0 };
  return { ...base, services: { ...target?.services, ...Object.fromEntries(entries) } };
}
