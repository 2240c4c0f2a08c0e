import type { Integer } from '../../base/numbers.js';
import type { RolloutStrategy } from '../../model/spec/spec.js';

// Inputs are aliases: unlike interfaces, they can be passed where any record is accepted.

/** The input of an operation that needs none. */
export type NoInput = Record<string, never>;

/** @minLength 1 @maxLength 200 */
export type Name = string;

/** @asType integer @minimum 1 */
export type RevisionNumber = number;

/** @maxItems 10000 */
export type NodeNames = readonly Name[];

/** How many items a list returns at most. */
export type ListLimit = {
  /** Maximum number of items. @asType integer @minimum 1 @maximum 1000 @default 100 */
  limit?: Integer;
};

/** The base of a change to a secret or a certificate. */
export type VersionBase = {
  /** The `version` that the change is based on, or `none` for a new name. If it has another by now, the request is refused. @maxLength 100 */
  basedOn?: string;
};

/** How a new revision is committed and rolled out. */
export type CommitOptions = {
  /** Why the change is made, for later readers. @maxLength 1000 @default "" */
  reason?: string;
  /**
   * The revision that the change is based on. If it is no longer the newest, the request is refused. Default:
   * the newest.
   * @minimum 0
   */
  basedOn?: Integer;
  /**
   * Like `basedOn`, but the request is only refused if a later revision has changed one of the services that it changes.
   * @minimum 0
   */
  unchangedSince?: Integer;
  /** Use this strategy instead of the one in the spec. The spec stays as it is. */
  strategy?: RolloutStrategy;
};

/** What a change accepts when it returns to an earlier release. `confirmed` doesn't cover it. */
export type MigrationOptions = {
  /** Start an earlier release even if a task has migrated the service's data since. */
  pastMigrations?: boolean;
};

/** What an undo, a restore or a spec with encrypted files accepts. */
export type WayBackOptions = MigrationOptions & {
  /** Bring back values of secrets that have been replaced since. */
  oldSecrets?: boolean;
};
