import type { Integer, Timestamp } from '../../base/numbers.js';
import type { MaintenanceNodeView } from './maintenance-views.js';

/** An upgrade of Shoal in the whole cluster. */
export interface UpgradeView {
  readonly id: string;
  /** The controller's version when it started. */
  readonly from: string;
  readonly to: string;
  /**
   * `controller`, `agents`: what is being upgraded; `rolling-back`: the controller returns
   * to its previous version; `succeeded`: no host failed, but some may have been skipped.
   */
  readonly status: 'controller' | 'agents' | 'rolling-back' | 'succeeded' | 'failed' | 'aborted';
  /** What it is waiting for, or why it failed; may be empty. */
  readonly message: string;
  /** The maintenance run that upgrades the agents; null until it starts. */
  readonly run: Integer | null;
  readonly by: string;
  readonly startedAt: Timestamp;
  readonly endedAt: Timestamp | null;
}

/** The versions in the cluster. */
export interface VersionsView {
  readonly controller: string;
  /** Name of the controller's host, where packages are staged. */
  readonly hostname: string;
  /** Number of agents by version. */
  readonly agents: Readonly<Record<string, Integer>>;
  /** The version of the staged packages, if a host could be upgraded to it; null otherwise. */
  readonly available: string | null;
  /** The newest upgrade; null if there is none. */
  readonly upgrade: UpgradeView | null;
  /** Whether the controller runs from Debian packages, and its host trusts a key. */
  readonly acceptsUploads?: boolean;
  /** Absent: the controller can't return to its previous version. */
  readonly undo?: UpgradeUndo;
}

/** What `upgrade.undo` would do. */
export interface UpgradeUndo {
  /** The version to which the controller returns. */
  readonly version: string;
  /** That version can't read the controller's data, and returns to the copy of this time; null: nothing is lost. */
  readonly losesChangesSince: Timestamp | null;
}

/** A package of Shoal that is being uploaded. */
export type PackageUpload = {
  /** The file's name, for messages. @maxLength 255 */
  name: string;
  /** The size of the whole file, at most 1 GiB. @minimum 0 */
  bytes: Integer;
  /** The content of its `.sig` file. @maxLength 8192 */
  signature: string;
};

/** One of Shoal's Debian packages. */
export interface StagedPackageView {
  /** `shoal`, `shoal-agent` or `shoal-controller`. */
  readonly name: string;
  readonly version: string;
  /** As Debian names it: `amd64`. */
  readonly architecture: string;
  readonly bytes: Integer;
  readonly sha256: string;
}

/** What an upgrade would do. */
export interface UpgradePlanView {
  /** The controller's version. If it equals `to`, only agents are upgraded. */
  readonly from: string;
  readonly to: string;
  /** In the order in which they would be upgraded. */
  readonly nodes: readonly MaintenanceNodeView[];
  /** Absent if there are none. */
  readonly warnings?: readonly string[];
  /** What the new version's checks have found. Only for admins, and if the controller would be upgraded. */
  readonly steps?: readonly UpgradeStep[];
}

/** Something to consider before an upgrade of Shoal, or an update of blueprints. */
export interface UpgradeStep {
  /** For `accept`. */
  readonly name: string;
  /** Empty: it concerns the cluster. */
  readonly services: readonly string[];
  readonly text: string;
  /** It risks data, so an upgrade only starts if it is accepted. */
  readonly stops: boolean;
}

/** A fault in a version of a built-in blueprint. */
export interface KnownFault {
  /** `data`: it can lose data. `security`: it is a security hole. */
  readonly risk: 'data' | 'security' | 'other';
  readonly text: string;
}

/** A service whose blueprint has a newer version. */
export interface BlueprintUpdate {
  readonly service: string;
  readonly blueprint: string;
  readonly from: string;
  readonly to: string;
  /** The spec names the version, so only a change of the spec can update it. */
  readonly isPinned: boolean;
  readonly fixes: readonly KnownFault[];
  /** Its action `backup` should run first. */
  readonly needsBackup: boolean;
}

/** The services that are behind, in the order in which they would be updated. */
export interface BlueprintUpdates {
  readonly updates: readonly BlueprintUpdate[];
  readonly steps: readonly UpgradeStep[];
}
