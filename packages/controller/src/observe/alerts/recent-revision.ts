import type { RolloutView } from '@shoal/common';
import type { RecentRevision } from './track-alerts.js';

/** Rollouts that ended earlier are no likely cause, ms. */
const shortlyMs = 10 * 60_000;

/**
 * The newest revision that was rolled out to one of these nodes shortly before a time; null if there is none.
 * `rollouts`: newest first.
 */
export function recentRevision(
  rollouts: readonly RolloutView[],
  nodes: readonly string[],
  since: number,
): RecentRevision | null {
  const names = new Set(nodes);
  for (const { revision, from, nodes: changed } of rollouts) {
    const times = changed.flatMap(({ node, batch, startedAt, endedAt }) =>
      names.has(node) && batch > 0 && startedAt !== null && startedAt <= since
        ? [{ startedAt, endedAt: endedAt ?? since }]
        : [],
    );
    const recent = times.filter(({ endedAt }) => since - endedAt <= shortlyMs);
    if (recent.length > 0) {
      return { revision, from, at: Math.max(...recent.map(({ startedAt }) => startedAt)) };
    }
  }
  return null;
}
