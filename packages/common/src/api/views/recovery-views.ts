import type { Timestamp } from '../../base/numbers.js';

/** A node that has seen changes which the controller's data lacks. */
export interface NodeAheadView {
  readonly node: string;
  /** The revision that it ran when it connected. */
  readonly revision: number;
  /** True: it showed a checkpoint that this cluster's controller signed. False: it only reports so. */
  readonly verified: boolean;
}

/** The newer state, from a verified copy on a node. */
export interface NewerStateView {
  /** When the copy was made. */
  readonly at: Timestamp;
  /** What the controller's data lacks, one line each. */
  readonly changes: readonly string[];
  /** Unified diff from the restored spec to the newer one. */
  readonly text: string;
}

/** How the controller's data compares with the nodes. */
export interface RecoveryView {
  /** Empty: there is nothing to decide. */
  readonly ahead: readonly NodeAheadView[];
  /** The revision that `recovery.apply` rolls out; 0: none. */
  readonly restored: number;
  /** What `recovery.adopt` adopts; null: it isn't possible now. */
  readonly newer: NewerStateView | null;
  /** What to know before deciding. */
  readonly warnings: readonly string[];
}

/** The outcome of a decision. */
export interface RecoveryResult {
  /** The newest revision afterwards. */
  readonly revision: number;
  /** The rollout that the decision created. */
  readonly rollout: 'none' | 'paused' | 'running';
}
