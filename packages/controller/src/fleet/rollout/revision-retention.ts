import { leastRevisions, type RevisionRetentionConfig } from '../../base/config/base-config.js';
import { revisionsIn } from '../nodes/service-targets.js';
import type { Target } from '../nodes/targets.js';
import type { ServiceVersions } from './service-versions.js';
import type { RolloutState } from './state.js';

/** Everything that refers to revisions. */
export interface RevisionUsers {
  readonly versions: Pick<ServiceVersions, 'latest' | 'goodRevisions' | 'rollouts'>;
  /** All nodes, also offline ones, with the revision that each reported last. */
  readonly nodes: readonly { readonly target: Target | undefined; readonly running: number | undefined }[];
}

/** The revisions that nodes run or should run, and those that an undo or a watch would restore. */
export function neededRevisions({ versions, nodes }: RevisionUsers): ReadonlySet<number> {
  const all = [
    versions.latest,
    ...versions.goodRevisions,
    ...versions.rollouts.flatMap(({ revision, from, buildsOn = [] }) => [revision, from, ...buildsOn]),
    ...versions.rollouts.flatMap((rollout) => rollout.nodes.map(({ previous }) => previous)),
    ...nodes.flatMap(({ target, running }) => [running, ...(target ? revisionsIn(target) : [])]),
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
