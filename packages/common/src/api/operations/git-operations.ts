import type { DurationText } from '../../base/numbers.js';
import type { GitHostKey, GitPatch, GitSourceView } from '../views/git-views.js';
import type { Role, Scope } from '../views/operation-views.js';
import type { NoInput } from './inputs.js';

/** `https://HOST/PATH`, `ssh://USER@HOST:PORT/PATH` or `USER@HOST:PATH`. @maxLength 1000 */
type RepositoryUrl = string;

/**
 * @pattern ^[0-9a-f]{7,40}$
 * @expected the first 7 to 40 digits of a commit's id
 */
type CommitId = string;

/** @maxLength 500 @pattern ^/[!-~]*$ */
type AcceptedPath = string;

/** The Git branch that the cluster follows. Operations wait 20 s for a fetch, which then continues without them. */
export interface GitOperations {
  /** With an existing source, omitted settings stay. Token, CA and host key are dropped if the server changes. */
  'git.follow': {
    input: {
      /** Required at first. */
      url?: RepositoryUrl;
      /** At first: `main`. @maxLength 200 */
      branch?: string;
      /** The spec's folder. At first: the repository's root. @maxLength 500 */
      folder?: string;
      /** Empty: none. @maxLength 63 */
      environment?: string;
      /** Time between fetches: 1s to 1d. At first: 1m. @maxLength 20 */
      interval?: DurationText;
      /** Commits of a viewer wait for approval. At first: `operator`. */
      role?: Role;
      /** A list that it omits stays as it is. */
      scope?: Scope;
      /** Drop the limits that `scope` doesn't name. */
      replaceScope?: boolean;
      /** For an operator: the names of the blueprints that it may add. They run as root. @maxItems 100 */
      blueprints?: readonly string[];
      /** With SSH: a fingerprint from `git.scan` that you have checked. @maxLength 100 */
      hostKey?: string;
      /** With HTTPS: the password or access token. Empty: none. @maxLength 4096 */
      token?: string;
      /** With HTTPS: the user of the token. At first: `git`. @maxLength 200 @pattern ^[^:]+$ */
      user?: string;
      /** With HTTPS: a CA to trust besides the host's, as PEM. Empty: none. @maxLength 100000 */
      ca?: string;
      /** Public SSH keys, one on each line, and armored OpenPGP keys. Empty: commits need no signature. @maxLength 200000 */
      signers?: string;
    };
    output: GitSourceView;
  };
  'git.scan': { input: { url: RepositoryUrl }; output: { keys: readonly GitHostKey[] } };
  'git.get': { input: NoInput; output: { source: GitSourceView | null } };
  'git.sync': { input: NoInput; output: GitSourceView };
  /** Also lets a commit replace the rollout that it waits for. */
  'git.approve': { input: { commit: CommitId }; output: GitSourceView };
  /** Also if it runs already: new values of secrets and image tags are rolled out then. */
  'git.retry': {
    input: {
      /** As in `spec.apply`. @maxItems 100 */
      accept?: readonly AcceptedPath[];
    };
    output: GitSourceView;
  };
  'git.pause': { input: NoInput; output: GitSourceView };
  /** Fails with `git-changes-unmerged` while the branch lacks changes by hand. */
  'git.resume': {
    input: {
      /** Let the branch replace those changes. */
      discard?: boolean;
    };
    output: GitSourceView;
  };
  'git.patch': { input: NoInput; output: GitPatch };
  /** The secret is returned only this once, and replaces the one before. */
  'git.create-webhook': { input: NoInput; output: { url: string; secret: string } };
  /** Deletes the source with its keys. The cluster keeps running what it has. */
  'git.unfollow': { input: NoInput; output: { url: string } };
}
