import type { Integer, Timestamp } from '../../base/numbers.js';

/** `system-update`: the hosts' packages; `upgrade`: Shoal's agents; `service`: a command such as a restart. */
export type MaintenanceKindName = 'system-update' | 'upgrade' | 'service';

/**
 * `preparing`: nothing is interrupted yet; `working`: the host is being changed; `checking`: it gets requests
 * again, and its traffic is watched; `unchanged`: there was nothing to do; `skipped`: it was left out;
 * `undone`: it was rolled back.
 */
export type MaintenanceNodeStatus =
  'pending' | 'preparing' | 'working' | 'checking' | 'done' | 'unchanged' | 'skipped' | 'failed' | 'undone';

/** A node in a maintenance run. */
export interface MaintenanceNodeView {
  readonly node: string;
  readonly status: MaintenanceNodeStatus;
  /** The version of its agent when the run started. */
  readonly agentVersion: string;
  /** What it is doing or waiting for, its result, or why it failed or was skipped. */
  readonly message: string;
  /** The last lines of its commands, while it is in progress and after a failure. */
  readonly output: string;
  readonly startedAt: Timestamp | null;
  readonly endedAt: Timestamp | null;
}

/** Work that is done on one host after another. */
export interface MaintenanceRunView {
  readonly id: Integer;
  readonly kind: MaintenanceKindName;
  /** For people: `Security updates`. */
  readonly title: string;
  /** Settings that depend on `kind`. */
  readonly params: Readonly<Record<string, string>>;
  /**
   * `stopping`: after a failure or an abort, the nodes in progress finish; `undoing`: changed nodes are rolled
   * back; `succeeded`: no node failed, but some may have been skipped.
   */
  readonly status: 'running' | 'stopping' | 'undoing' | 'succeeded' | 'failed' | 'aborted';
  /** Why it failed or was aborted; empty otherwise. */
  readonly cause: string;
  /** The node that `cause` quotes. Absent: none. */
  readonly failedNode?: string;
  /** The rollout or other run that it is waiting for, as a sentence. Absent: none, or it is working on a node. */
  readonly waits?: string;
  readonly by: string;
  /** How many nodes are changed at once, after the first one. */
  readonly batch: Integer;
  readonly startedAt: Timestamp;
  readonly endedAt: Timestamp | null;
  /** In the order in which they are changed. */
  readonly nodes: readonly MaintenanceNodeView[];
}

/** The system updates that a host needs, without those of Shoal and of versions that the spec pins. */
export interface UpdatesView {
  /** By the host's clock. */
  readonly checkedAt: Timestamp;
  /** Number of packages with a security update. */
  readonly security: Integer;
  /** Number of packages with another update. */
  readonly other: Integer;
  /** The first ten of them, security updates first. */
  readonly packages: readonly string[];
  /** Packages that have a security update, but whose version the spec pins. */
  readonly pinned: readonly string[];
  /** Why the host needs a reboot; empty if it doesn't. */
  readonly reboot: string;
  /** Why the check failed, so that the rest may be outdated; empty if it didn't. */
  readonly error: string;
}
