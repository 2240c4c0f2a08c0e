import type { RolloutView } from '@shoal/common';
import type { Alert, RecentRevision } from './track-alerts.js';

/** Rollouts that ended earlier are no likely cause, ms. */
export const shortlyMs: number = 10 * 60_000;
/** So many of the newest rollouts are considered. */
export const recentRollouts = 5;

/**
 * The newest revision that may explain failing requests: shortly before, it changed the service, and most of the nodes
 * that it changed are affected. Null if there is none. `rollouts`: newest first.
 */
export function recentRevision(
  rollouts: readonly RolloutView[],
  {
    code,
    subject,
    nodes,
    backendNodes,
    since,
  }: Pick<Alert, 'code' | 'subject' | 'nodes' | 'backendNodes' | 'since'>,
): RecentRevision | null {
  if (code !== 'errors-high' && code !== 'client-errors-high') return null;
  const names = new Set(backendNodes ?? nodes);
  for (const { revision, from, nodes: all } of rollouts) {
    const changed = all
      .filter(({ batch, startedAt }) => batch > 0 && startedAt !== null && startedAt <= since)
      .filter(
        ({ evidence }) => backendNodes || (evidence?.some(({ service }) => service === subject.name) ?? true),
      );
    const affected = changed.filter(({ node }) => names.has(node));
    if (
      affected.length > changed.length / 2 &&
      affected.some(({ endedAt }) => since - (endedAt ?? since) <= shortlyMs)
    )
      return { revision, from, at: Math.max(...affected.map(({ startedAt }) => startedAt ?? 0)) };
  }
  return null;
}
