import type { FailureView, OutdatedSide, RetryView, StepEventView } from '@shoal/common';

/**
 * Whether a node can be reached.
 *
 * - `connected`: it has a connection and has reported on it.
 * - `away`: it was disconnected recently, or the controller has just started, so it is waited for.
 * - `offline`: it is skipped until it reconnects.
 */
export type Presence = 'connected' | 'away' | 'offline';

/** The services with a count that a change starts and stops on a node. */
export interface InstanceChange {
  readonly starts: readonly string[];
  readonly stops: readonly string[];
}

/** A change of services of which a node is the primary. */
export interface PrimaryChange {
  /** The nodes of these services. */
  readonly peers: readonly string[];
  /** All that changes on the node are running services with other peers. */
  readonly onlyShared: boolean;
}

/** The last that a node reported about its steps. */
export type LastEvent = Pick<StepEventView, 'service' | 'step' | 'kind' | 'text'>;

/** Whether the event's step hasn't ended yet. */
export function isRunning({ kind }: LastEvent): boolean {
  return kind === 'started' || kind === 'output' || kind === 'warning';
}

/** Another rollout is `changing` the node, or `undoing` the others after it has failed here. */
export type OtherRollout = 'changing' | 'undoing';

/** The state of a node in relation to a rollout. */
export interface ObservedNode {
  readonly presence: Presence;
  readonly site: string;
  /** Nodes with a lower rank come first, because other nodes depend on their services. */
  readonly rank: number;
  /** The hash of the rollout's services on it, at the rollout's revision. */
  readonly hash: string;
  /** The same as they would be after a rollback; empty: it has nothing to return to. */
  readonly back: string;
  /** The same as they run; empty: nothing yet. */
  readonly running: string;
  readonly failed: {
    readonly hash: string;
    readonly revision: number;
    /** 0: it had no number. */
    readonly attempt: number;
    readonly failure: FailureView;
  } | null;
  /** False while it is converging to something. */
  readonly settled: boolean;
  /** It only applies what it already runs again, for example with other members in a pool. */
  readonly refreshes?: true;
  /** Where it is in its change; absent: it is settled, or hasn't reported a step. */
  readonly lastEvent?: LastEvent;
  /** What it is retrying; absent: nothing. */
  readonly retry?: RetryView;
  /** See `extraTimeOf`; for its services before and after the change. Absent: none. */
  readonly extraTimeMs?: number;
  /** Whether none of its services is unhealthy. */
  readonly healthy: boolean;
  /** Whether it runs, or will run, a service that the rollout changes. */
  readonly affected: boolean;
  /** Whether an operator has drained such a service on it. */
  readonly drained: boolean;
  /** It drains a service although no operator asked for that, as for a refused version. Absent: false. */
  readonly drainsItself?: true;
  /** Its services with `peers`, before or after the change. Absent: none. */
  readonly peerServices?: readonly string[];
  /** Absent: none. */
  readonly primary?: PrimaryChange;
  /** Absent: none. */
  readonly instances?: InstanceChange;
  /** It is offline, and the change only takes services from it. Absent: false. */
  readonly onlyLoses?: true;
  /** Absent: no other rollout is busy with it. */
  readonly other?: OtherRollout;
  /** It gets no manifest until this side is upgraded. Absent: it needs no upgrade, or is offline. */
  readonly needsUpgrade?: OutdatedSide;
  /** The newest revision that its services would return to; 0: none. */
  readonly good: number;
  /** Number of the last attempt; 0: none. */
  readonly attempt: number;
}

/** Whether a rollout leaves the node for later, because it can't get a manifest now. */
export function isSkipped({ presence, needsUpgrade }: ObservedNode): boolean {
  return presence === 'offline' || needsUpgrade !== undefined;
}
