import type { MeasuredState } from '../fleet/nodes/report.js';
import type { Target } from '../fleet/nodes/targets.js';

/** What the controller's data says about a node. */
export interface ExpectedNodeState {
  readonly latest: number;
  readonly lastSuccess: number;
  readonly target: Target | undefined;
  /** Its last stored report. */
  readonly stored: MeasuredState | null;
  /** Hash of its manifest at the revision that it reports; undefined: not compared. */
  readonly hash: string | undefined;
  /** Fingerprints of the cluster's gossip keys; empty: not compared. */
  readonly gossipKeys: readonly string[];
}

/**
 * Whether a report shows something that this controller's data can't have caused. This finds agents that keep
 * no checkpoints, and changes that were faster than their checkpoint.
 */
export function reportsAhead(report: MeasuredState, expected: ExpectedNodeState): boolean {
  return runsUnknown(report, expected) || usesUnknownKey(report, expected);
}

function runsUnknown(
  { runningHash, runningRevision, attempt = 0 }: MeasuredState,
  { latest, lastSuccess, target, stored, hash }: ExpectedNodeState,
): boolean {
  // A node may still run what it brought from another cluster, or what an earlier version compiled.
  if (runningHash === '' || runningHash === stored?.runningHash) return false;
  if (runningRevision > latest || (hash !== undefined && hash !== runningHash)) return true;
  if (target === undefined || target.suspended) return false;
  const expected = Math.max(lastSuccess, ...Object.values(target.services).map(({ revision }) => revision));
  // A rollout got further than the data says. In a rollback, the target has the higher attempt.
  return runningRevision > expected && attempt > target.attempt;
}

function usesUnknownKey(
  { gossipKeys: used }: MeasuredState,
  { stored, gossipKeys }: ExpectedNodeState,
): boolean {
  if (used == null || stored?.gossipKeys == null || gossipKeys.length === 0) return false;
  const known = [...gossipKeys, ...stored.gossipKeys.held];
  return !used.held.some((key) => known.includes(key));
}
