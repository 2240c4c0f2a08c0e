import type { Notice } from '../../base/errors/notice.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { ProgramRights } from './operation-views.js';
import type { RevisionCommit } from './revision-views.js';

/** The key that an SSH server presents. */
export interface GitHostKey {
  /** For example `ssh-ed25519`. */
  readonly type: string;
  /** `SHA256:...`, as `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
}

/** A commit, and the revision with its content. */
export interface AppliedCommit {
  readonly commit: RevisionCommit;
  readonly revision: Integer;
}

/** The newest commit of the branch, and why it doesn't run. */
export interface WaitingCommit {
  readonly commit: RevisionCommit;
  /**
   * - `busy`: it is applied by itself, as soon as that is possible.
   * - `paused`: it needs `git.resume`.
   * - `removal`, `old-secret`, `force-push`, `review` (the source is a viewer): it needs `git.approve`.
   * - `failed` (also: undone), `refused`: it needs a new commit, or `git.retry`.
   * - `invalid`, `unsigned`: it needs a new commit.
   */
  readonly reason:
    | 'busy'
    | 'paused'
    | 'removal'
    | 'old-secret'
    | 'force-push'
    | 'review'
    | 'failed'
    | 'refused'
    | 'invalid'
    | 'unsigned';
  /** For people, without a final full stop. */
  readonly text: string;
  /** Mistakes in its files, with paths from the repository's root. Absent: none. */
  readonly problems?: readonly Problem[];
}

/** Why no commit is applied until `git.resume`. */
export interface GitPause {
  /** `request`: `git.pause`. `change`: a revision that isn't from the branch. `restore`: a backup was restored. */
  readonly cause: 'request' | 'change' | 'restore';
  readonly by: string;
  readonly at: Timestamp;
  /** With `change`: the first such revision. */
  readonly revision?: Integer;
}

/** Where the cluster is on its branch. */
export interface GitCommits {
  /** The newest commit that was rolled out, or that changed nothing. */
  readonly running: AppliedCommit | null;
  readonly rollingOut: AppliedCommit | null;
  readonly waiting: WaitingCommit | null;
  readonly paused: GitPause | null;
}

/** The branch that the cluster follows. It acts as `git:BRANCH`. */
export interface GitSourceView extends ProgramRights, GitCommits {
  readonly url: string;
  readonly branch: string;
  /** From the repository's root; empty for the root itself. */
  readonly folder: string;
  /** Empty: none. */
  readonly environment: string;
  /** Time between fetches, in milliseconds. */
  readonly intervalMs: Integer;
  /** With SSH: the public key that needs read access to the repository. */
  readonly deployKey: string | null;
  /** With SSH: the only key that is accepted from the server. */
  readonly hostKey: GitHostKey | null;
  readonly hasToken: boolean;
  readonly hasWebhook: boolean;
  readonly requiresSignature: boolean;
  /** The last successful fetch; null: none since this controller began to lead. */
  readonly fetchedAt: Timestamp | null;
  /** Why the last fetch failed; null: it didn't. `reason` is that of an error. */
  readonly problem: { readonly reason: string; readonly text: string } | null;
  /** What needs attention, as in the cluster's status. */
  readonly notices: readonly Notice[];
}

/** Changes by hand that the branch lacks. */
export interface GitPatch {
  /** The commit that it applies to. */
  readonly commit: RevisionCommit;
  /** For `git apply` in the repository's root; empty if there is nothing to change. */
  readonly patch: string;
  /** Changes that the patch lacks, for people: they must be made in the files by hand. */
  readonly missing: readonly string[];
}
