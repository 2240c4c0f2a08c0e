import type { QuotedFailure } from '../../base/errors/coded-text.js';
import type { Notice } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { RolloutStrategy } from '../../model/spec/spec.js';
import type { FailureView, RetryView } from './node-views.js';
import type { TrafficFigures } from './traffic-views.js';

/**
 * `paused`: an operator paused it; nodes in progress finish, no others start. `awaiting-promotion`: the
 * canary succeeded. `undoing`: its changes are being rolled back, because a node failed or an operator
 * aborted it. Final: `succeeded`, `failed`, `aborted`, and `superseded` if a newer revision was applied
 * before it reached every node.
 */
export type RolloutStatus =
  'running' | 'paused' | 'awaiting-promotion' | 'undoing' | 'succeeded' | 'failed' | 'aborted' | 'superseded';

/**
 * `pending`: it is in a later batch; `offered`: in progress; `offline`: skipped, it gets the revision when it
 * reconnects, or after the upgrade that `needsUpgrade` names; `untouched`: the rollout ended before its turn; `undoing`: it is being rolled back; `undone`:
 * it was rolled back, and this was verified.
 */
export type RolloutNodeStatus =
  'pending' | 'offered' | 'succeeded' | 'failed' | 'offline' | 'untouched' | 'undoing' | 'undone';

/** A node in a rollout. */
export interface RolloutNodeView {
  readonly node: string;
  readonly status: RolloutNodeStatus;
  /** Number of its batch, starting with 1; 0 if the revision doesn't change this node. */
  readonly batch: Integer;
  /** The revision that it ran before, and returns to if it is rolled back; 0 if none. */
  readonly previous: Integer;
  readonly startedAt: Timestamp | null;
  readonly endedAt: Timestamp | null;
  readonly failure: FailureView | null;
  /** Absent if nothing is retried. */
  readonly retry?: RetryView;
  /** The node is still to be changed, but gets no manifest until this side is upgraded. */
  readonly needsUpgrade?: 'agent' | 'controller';
  /** For each service that changed. Absent until the node has succeeded, or if none was recorded. */
  readonly evidence?: readonly EvidenceView[];
}

/** What shows that a service's change on a node is good. */
export interface EvidenceView {
  readonly service: string;
  /** Clients' requests were compared. For a service without HTTP: its health check passed. */
  readonly verified: boolean;
  /** An operator has stopped the service, so the change was installed but has never run. Absent: no. */
  readonly stopped?: boolean;
  /** The evidence; if it isn't verified, first why not. */
  readonly text: string;
  /** What got worse without failing the change. Absent: nothing. */
  readonly warning?: string;
  /** See `FailureView.lastingSteps`. */
  readonly lastingSteps?: readonly string[];
}

/** The watch over the changed services after a rollout has succeeded. */
export interface WatchView {
  /**
   * `passed`: nothing went bad. `restored`: they went bad, and the revision before was restored. `alerted`: they are bad,
   * but restoring wasn't safe. `recovered`: they were. `interrupted`: by a newer revision, or an outage of the
   * controller.
   */
  readonly status: 'watching' | 'passed' | 'restored' | 'alerted' | 'recovered' | 'interrupted';
  readonly until: Timestamp;
  /** The service that went bad; empty: none. */
  readonly service: string;
  /** What was seen of it, or why the watch was interrupted; may be empty. */
  readonly text: string;
  /** Something else may be the cause, or most changed nodes are fine. Undoing the revision isn't advised then. */
  readonly isCauseUnclear?: boolean;
  /** Absent: the text quotes none, or it has no codes. */
  readonly failure?: QuotedFailure;
}

/**
 * What an operator can do with a rollout. `undo`: abort it after it ended; `keep`: end it and leave the nodes
 * as they are.
 */
export type RolloutAction = 'promote' | 'resume' | 'retry' | 'pause' | 'abort' | 'undo' | 'keep';

/** Moves the nodes from one revision to another. It is identified by the number of the new revision. */
export interface RolloutView {
  readonly revision: Integer;
  readonly from: Integer;
  /** Other changes lie between `from` and it, or have followed it. To undo it, restore only its `services`. */
  readonly isPartial?: boolean;
  /** It also changes `network`, `offSite` or `hostsFile`. */
  readonly settings?: boolean;
  readonly status: RolloutStatus;
  readonly strategy: RolloutStrategy;
  /** Number of batches. */
  readonly batches: Integer;
  readonly startedAt: Timestamp;
  readonly endedAt: Timestamp | null;
  /** When it continues after the canary by itself; null if it doesn't. */
  readonly promoteAt: Timestamp | null;
  /** When the whole rollout fails if it isn't finished; null if there is no deadline or it is paused. */
  readonly deadlineAt: Timestamp | null;
  /**
   * True if it was rolled back, verified on every changed node that is online. A step that couldn't be undone may still
   * have left something behind: see `failure.undone` of the nodes.
   */
  readonly undone: boolean;
  /** The latest request of an operator; null if there was none. */
  readonly request: RolloutRequestView | null;
  /** What can be done now, the most likely first. */
  readonly possible: readonly RolloutAction[];
  /** What happens now and what it waits for; null if there is nothing to report. */
  readonly notice: Notice | null;
  /** The notice as one text; may be empty. */
  readonly message: string;
  readonly nodes: readonly RolloutNodeView[];
  /** Absent: there is none. */
  readonly watch?: WatchView;
  /** Only from `rollout.get`, while the canary runs the revision and no other node has started. */
  readonly canary?: CanaryView;
  /** The services that it changes. */
  readonly services?: readonly string[];
  /** Present while it waits for its turn. Its status is `running` then, and it has no nodes yet. */
  readonly queued?: QueuedView;
}

/** Why a rollout hasn't started. */
export interface QueuedView {
  /** The revisions that it waits for. Empty: it waits for maintenance. */
  readonly behind: readonly Integer[];
}

/** The canary's traffic beside that of the other nodes. */
export interface CanaryView {
  /** Start of the period, which ends now. */
  readonly since: Timestamp;
  /** Changed services whose requests are known, by name. */
  readonly services: readonly CanaryTraffic[];
}

/** The traffic of one service during a canary. */
export interface CanaryTraffic {
  readonly service: string;
  readonly canary: NodesTraffic;
  readonly others: NodesTraffic;
}

/**
 * The traffic of several nodes together. Latencies are those of the middle node, because percentiles can't be
 * added up.
 */
export interface NodesTraffic extends TrafficFigures {
  /** How many nodes. */
  readonly nodes: Integer;
}

/** A rollout with the events of its steps. */
export interface RolloutDetailView extends RolloutView {
  readonly events: readonly StepEventView[];
}

/** What an operator requested for a rollout. */
export interface RolloutRequestView {
  readonly what: 'pause' | 'resume' | 'promote' | 'retry' | 'abort';
  readonly by: string;
  readonly at: Timestamp;
}

/** Something that happened in a step on a node. */
export interface StepEventView {
  readonly node: string;
  readonly revision: Integer;
  readonly service: string;
  readonly step: string;
  readonly kind: string;
  readonly text: string;
  readonly at: Timestamp;
  /** Absent: the text quotes none, or it has no codes. */
  readonly failure?: QuotedFailure;
  /** `task-run`: it starts the run of a task, whose unit's step has the same id. Absent: nothing special. */
  readonly code?: string;
}
