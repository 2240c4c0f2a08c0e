import {
  defaultNodeDeadline,
  type NodeCount,
  parseDuration,
  type RolloutPolicy,
  type RolloutStrategy,
} from '@shoal/common';
import { isGateOff } from '../nodes/gate.js';

/** The `rollout` section of a spec with defaults filled in. Times are in milliseconds. */
export interface Policy {
  readonly strategy: RolloutStrategy;
  readonly batch: NodeCount;
  readonly canary: {
    readonly nodes: NodeCount | readonly string[];
    /** Null: only an operator promotes it. */
    readonly promoteAfterMs: number | null;
  };
  /** Null: the batch size is the limit, and nodes that are unavailable for other reasons aren't counted. */
  readonly maxUnavailable: NodeCount | null;
  readonly order: readonly string[];
  readonly nodeDeadlineMs: number;
  readonly deadlineMs: number | null;
  readonly onFailure: 'undo' | 'stop';
  /** How long changed services are watched after the end. */
  readonly watchMs: number;
  /** Accepted besides `rollout.gate.accept`. */
  readonly accept?: readonly string[];
  /** The watch is restoring a revision, so there is no gate. */
  readonly isUndo?: true;
  /** Only health is checked: an operator has accepted a refused version, or the change needs downtime. */
  readonly isAccepted?: true;
  /** An operator has accepted that its migration breaks the release before. */
  readonly breaksOldRelease?: true;
  /** It is a command about these services, and takes nothing along that other failures have left. Absent: a whole spec. */
  readonly only?: readonly string[];
  /** It waits neither for the limit of rollouts, nor for services that it needs or that need it. */
  readonly isUrgent?: true;
  /** It only takes a failed change out of the spec's text, or puts a retried one back, and owns no service. */
  readonly isCorrection?: true;
}

/** Fills in the defaults of a spec's `rollout` section. */
export function policyOf(rollout: RolloutPolicy = {}): Policy {
  const { canary = {}, deadline } = rollout;
  const { promote = 'manual' } = canary;
  return {
    strategy: rollout.strategy ?? 'one-by-one',
    batch: rollout.batch ?? '25%',
    canary: {
      nodes: canary.nodes ?? 1,
      promoteAfterMs: promote === 'manual' ? null : parseDuration(promote),
    },
    maxUnavailable: rollout.maxUnavailable ?? null,
    order: rollout.order ?? [],
    nodeDeadlineMs: parseDuration(rollout.nodeDeadline ?? defaultNodeDeadline),
    deadlineMs: deadline === undefined ? null : parseDuration(deadline),
    onFailure: rollout.onFailure ?? 'undo',
    watchMs: isGateOff(rollout) ? 0 : parseDuration(rollout.watch ?? '2m'),
  };
}

/** The number of nodes out of `total`; at least one. */
export function countOf(count: NodeCount, total: number): number {
  const wanted = typeof count === 'number' ? count : Math.floor((parseInt(count, 10) * total) / 100);
  return Math.max(1, wanted);
}
