import type { Integer, Timestamp } from '../../base/numbers.js';
import type { RevisionCommit, SecretChange, SpecChange } from './revision-views.js';
import type { EvidenceView } from './rollout-views.js';

/** `undone`: it succeeded, went bad, and the controller restored the one before. `superseded`: by a newer change, before it ended. */
export type ReleaseResult = 'rolling-out' | 'succeeded' | 'failed' | 'aborted' | 'undone' | 'superseded';

/** A revision that changed a service. */
export interface ReleaseView {
  readonly revision: Integer;
  readonly createdAt: Timestamp;
  readonly author: string;
  readonly reason: string;
  /** Absent unless the controller took it from Git. */
  readonly commit?: RevisionCommit;
  /** The short reference of its upload, its image, or the file name in its URL; empty: it has none. */
  readonly source: string;
  /** The name of the file that was uploaded. Absent: it isn't known. */
  readonly fileName?: string;
  readonly result: ReleaseResult;
  /** It is the last one that succeeded. Only set without `before`. */
  readonly isCurrent: boolean;
  /** Why it failed or was undone; otherwise empty. */
  readonly failure: string;
  /** That of the first node that verified it, or else of the first node. Absent: none. */
  readonly evidence?: EvidenceView;
}

/** A page of a service's history. */
export interface ReleaseList {
  /** Newest first. */
  readonly releases: readonly ReleaseView[];
  /** The revision to roll back to. Absent with `before`, and if this page has none. */
  readonly previous?: Integer;
  /** Pass it as `before` for older releases, also after a page that isn't full. Absent: there are none. */
  readonly next?: Integer;
}

/** What restoring one service would change. */
export interface RestorePlan {
  /** The revision that it returns to. */
  readonly revision: Integer;
  readonly changes: readonly SpecChange[];
  readonly secrets: readonly SecretChange[];
  /** A sentence for each task that has migrated data since. If there is one, the restore needs `pastMigrations`. */
  readonly migrations: readonly string[];
  /** A sentence for each secret whose replaced value would return. If there is one, the restore needs `oldSecrets`. */
  readonly oldSecrets: readonly string[];
  readonly warnings: readonly string[];
}
