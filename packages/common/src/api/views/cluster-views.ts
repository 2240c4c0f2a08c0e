import type { Notice } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { Tier } from '../../license/tiers.js';
import type { MemberView } from '../../model/template/member-view.js';
import type { BackupStatusView, DataBackupView, DrillView } from './backup-views.js';
import type { ListedController } from './controller-view.js';
import type { GitCommits } from './git-views.js';
import type { GossipKeysView } from './gossip-key-views.js';
import type { LicenseChange, LicenseView } from './license-views.js';
import type { NodeView } from './node-views.js';
import type { Scope } from './operation-views.js';
import type { RevisionView } from './revision-views.js';
import type { RolloutView, StepEventView } from './rollout-views.js';

/** A join token, without its secret. */
export interface TokenView {
  readonly id: string;
  readonly createdAt: Timestamp;
  readonly createdBy: string;
  readonly expiresAt: Timestamp;
  readonly usesLeft: Integer;
  readonly uses: Integer;
  readonly state: 'active' | 'expired' | 'used' | 'revoked';
  /** Absent: it is for nodes. */
  readonly for?: 'controller';
  /** The only location at which nodes can join with it. Absent: any. */
  readonly site?: string;
  /** The labels that its nodes get. Absent: none. */
  readonly labels?: readonly string[];
  /** Its nodes are ephemeral, and are forgotten when their hosts have been gone this long. Absent: they stay. */
  readonly forgetAfter?: string;
}

/** A new join token. */
export interface NewTokenView extends TokenView {
  /** The token itself. No other response contains it. */
  readonly token: string;
}

/** A secret without its value, which no response contains. */
export interface SecretView {
  readonly name: string;
  /** A random identifier of the newest value. */
  readonly version: string;
  readonly createdAt: Timestamp;
  readonly createdBy: string;
  /** Services of the newest revision that use it, with their nodes. */
  readonly usedBy: readonly { readonly service: string; readonly nodes: readonly string[] }[];
  /** The newest revision uses an older value. Applying the spec again rolls out the newest. */
  readonly isPending: boolean;
  /** It is also used outside the caller's scope, so the caller can't change it. */
  readonly isShared?: boolean;
  /** Only from `secret.set`: it had this value already, so nothing was stored. */
  readonly isUnchanged?: boolean;
  /** Revisions whose values are kept, oldest first, including the newest revision if it uses the secret. */
  readonly revisions: readonly Integer[];
}

/** One line of a log. */
export interface LogLine {
  readonly node: string;
  readonly service: string;
  readonly source: string;
  readonly at: Timestamp;
  readonly line: string;
  readonly fields: Readonly<Record<string, string>>;
  /** Position in the controller's log storage. It orders lines with the same `at`. */
  readonly cursor: string;
  /** Only in `log.watch`, on the next line after controllers didn't answer: their names. */
  readonly missing?: readonly string[];
}

/** The values of one metric of one node over time. */
export interface StatSeries {
  readonly node: string;
  readonly metric: string;
  /** Pairs of time (milliseconds since the epoch) and value, oldest first. */
  readonly points: readonly (readonly [number, number])[];
}

/** The newest value of each metric of a node. */
export interface LatestSample {
  readonly node: string;
  readonly at: Timestamp;
  readonly values: Readonly<Record<string, number>>;
}

/** Services of a node that an operator drained. */
export interface DrainedNode {
  readonly node: string;
  /** `*` means all services. */
  readonly services: readonly string[];
  /** Who made the latest request; null: unknown. */
  readonly by: string | null;
  readonly at: Timestamp | null;
}

/** Overview of the cluster. */
export interface StatusView {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly version: string;
  readonly startedAt: Timestamp;
  readonly tier: Tier;
  readonly license: LicenseView;
  readonly revision: { readonly running: Integer; readonly latest: Integer };
  /** The caller's scope, to which nodes and notices are limited. Absent: the whole cluster. */
  readonly scope?: Scope;
  /** Number of nodes by `status`. */
  readonly nodes: Readonly<Record<string, Integer>>;
  /** Number of nodes by the state of their lease; nodes that don't report one are left out. */
  readonly leases: Readonly<Record<string, Integer>>;
  /** Sorted by node. */
  readonly drained: readonly DrainedNode[];
  readonly backup?: BackupStatusView;
  readonly dataBackups?: readonly DataBackupView[];
  /** Of the backups that have had a drill, or wait for one. */
  readonly drills?: readonly DrillView[];
  /** Absent with the embedded store. */
  readonly controllers?: readonly ListedController[];
  /** Absent: the cluster follows no Git branch. */
  readonly git?: GitCommits;
  /** `shoal demo` sends requests of its own to the cluster. Absent: it doesn't. */
  readonly demoTraffic?: boolean;
  /** The newest rollout that runs, or else the newest. */
  readonly rollout: RolloutView | null;
  /** Those that run or are queued, and failed ones that weren't rolled back. Oldest first. */
  readonly rollouts?: readonly RolloutView[];
  /** The causes of failing nodes, services and releases, the most severe first; at most 50. Absent: none. */
  readonly causes?: readonly Notice[];
  /** What needs attention, except for the license: see `license.warnings`. */
  readonly notices: readonly Notice[];
  /** The texts of `license.warnings` and `notices`. */
  readonly warnings: readonly string[];
}

/** A change in the cluster. It contains the complete new state of what changed. */
export type ClusterEvent =
  | { readonly type: 'node'; readonly node: NodeView }
  | { readonly type: 'node-removed'; readonly name: string }
  | { readonly type: 'rollout'; readonly rollout: RolloutView }
  | { readonly type: 'revision'; readonly revision: RevisionView }
  | { readonly type: 'step'; readonly event: StepEventView }
  | { readonly type: 'member'; readonly member: MemberView }
  | { readonly type: 'gossip-keys'; readonly keys: GossipKeysView }
  | ({ readonly type: 'license'; readonly license: LicenseView } & LicenseChange);
