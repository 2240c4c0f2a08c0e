import { leastRevisions, type RevisionRetentionConfig } from '../../base/config/base-config.js';
import type { Head } from '../../records/manifests/revisions.js';
import type { Target } from '../nodes/targets.js';
import type { RolloutState } from './state.js';

/** Everything that refers to revisions. */
export interface RevisionUsers {
  readonly head: Head;
  /** See `Rollouts.current`. Others can't be continued, watched or undone. */
  readonly current: readonly Pick<RolloutState, 'revision' | 'from' | 'carried' | 'nodes' | 'buildsOn'>[];
  /** All nodes, also offline ones, with the revision that each reported last. */
  readonly nodes: readonly { readonly target: Target | undefined; readonly running: number | undefined }[];
}

/** The revisions that nodes run or should run, and those that an undo or a watch would restore. */
export function neededRevisions({ head, current, nodes }: RevisionUsers): ReadonlySet<number> {
  const all = [
    head.latest,
    head.active,
    head.base,
    ...Object.values(head.services ?? {}),
    ...current.flatMap(({ revision, from, carried, buildsOn = [] }) => [
      revision,
      from,
      ...Object.values(carried),
      ...buildsOn,
    ]),
    ...current.flatMap((rollout) => rollout.nodes.map(({ previous }) => previous)),
    ...nodes.flatMap(({ target }) =>
      Object.values(target?.services ?? {}).flatMap((one) => [one.revision, one.before]),
    ),
    ...nodes.flatMap(({ target, running }) => [target?.revision, target?.good, running]),
  ];
  return new Set(all.flatMap((revision) => revision || []));
}

/**
 * The revisions over a limit, except the ten newest. `stored`: the rollouts of all revisions, oldest first. Their
 * numbers can have gaps. `now`: ms since the epoch.
 */
export function expiredRevisions(
  stored: readonly Pick<RolloutState, 'revision' | 'startedAt'>[],
  { ageMs = Number.POSITIVE_INFINITY, count = Number.POSITIVE_INFINITY }: RevisionRetentionConfig,
  now: number,
): number[] {
  return stored
    .slice(0, -leastRevisions)
    .filter(({ startedAt }, index) => index < stored.length - count || now - startedAt > ageMs)
    .map(({ revision }) => revision);
}
