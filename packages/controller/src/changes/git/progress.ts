import type { GitPause, RevisionCommit, WaitingCommit } from '@shoal/common';
import type { RestoredMark } from '../../base/store/restored.js';
import { isByController, type RevisionRecord } from '../../records/manifests/revisions.js';
import type { Content } from './content.js';

/** What became of a rollout. `failed` includes aborted and undone. */
export type Outcome =
  | { readonly status: 'running' | 'succeeded' | 'superseded' }
  | { readonly status: 'failed'; readonly text: string; readonly isAborted?: true };

/** Content from the branch that became a revision. */
export interface Attempt extends Pick<Content, 'hash' | 'rest'> {
  /** The newest commit with this content. */
  readonly commit: RevisionCommit;
  readonly revision: number;
  /** Hashes of the services that it changed; empty for those that it removed. */
  readonly changed: Content['services'];
  /** The services that its rollout owned. Absent: none, too many, or unknown. */
  readonly owned?: readonly string[];
  readonly outcome: Outcome;
  /** The revisions of earlier attempts that it contains, but left to their own rollouts, or failed. Absent: none. */
  readonly keeps?: readonly number[];
}

/** What people have allowed for one commit. */
export interface Approval {
  readonly commit: string;
  readonly despite: readonly WaitingCommit['reason'][];
  /** See `Policy`. */
  readonly accept?: readonly string[];
}

/** How far the source has got. */
export interface Progress {
  /** Oldest first. The last ones may still change their outcomes, so they go back to one that succeeded before. */
  readonly attempts: readonly Attempt[];
  /** The last commit that was taken, which later ones must descend from; null: none yet from this place. */
  readonly base: string | null;
  /** Revisions up to this one are accounted for. */
  readonly seen: number;
  /** The same for restored backups, ms since the epoch. */
  readonly restoredAt: number;
  readonly paused: GitPause | null;
  /** Somebody has made a revision since the last attempt. */
  readonly isChanged: boolean;
  /** The next commit is applied even if its content is that of the last attempt. */
  readonly isForced: boolean;
  readonly permit: Approval | null;
  readonly waiting: WaitingCommit | null;
}

/** What has happened in the cluster since a `Progress` was stored. */
export interface ClusterChanges {
  /** Those after `seen`, oldest first. The source's own are never among them. */
  readonly revisions: readonly Pick<
    RevisionRecord,
    'number' | 'author' | 'door' | 'createdAt' | 'isUpdate'
  >[];
  /** Of the last attempt; undefined if its rollout is no longer stored. */
  readonly outcome: Outcome | undefined;
  /** Of earlier attempts that were still open, by revision. Default: none. */
  readonly earlier?: ReadonlyMap<number, Outcome | undefined>;
  readonly restored: Pick<RestoredMark, 'at' | 'by'> | undefined;
}

const mostAttempts = 20;
/** Keeps the record small. */
const mostChanged = 100;

/** The progress of a new source. */
export function beginProgress(seen: number, restoredAt: number): Progress {
  const nothing = { base: null, paused: null, permit: null, waiting: null };
  return { ...nothing, attempts: [], seen, restoredAt, isChanged: false, isForced: false };
}

/** Takes note of the news. Revisions of people and tokens pause the source, unless they only update blueprints. */
export function withClusterChanges(
  progress: Progress,
  { revisions, outcome, earlier, restored }: ClusterChanges,
): Progress {
  const last = progress.attempts.at(-1);
  const byHand = revisions.find((revision) => !isByController(revision) && !revision.isUpdate);
  let { paused } = progress;
  if (byHand !== undefined && paused?.cause !== 'change')
    paused = { cause: 'change', by: byHand.author, at: byHand.createdAt, revision: byHand.number };
  // The backup may be older than the failure of a commit, or than a pause.
  if (restored !== undefined && restored.at !== progress.restoredAt)
    paused ??= { cause: 'restore', by: restored.by, at: restored.at };
  return {
    ...progress,
    attempts: progress.attempts.map((one) => ({
      ...one,
      outcome: (one === last ? outcome : earlier?.get(one.revision)) ?? one.outcome,
    })),
    seen: revisions.at(-1)?.number ?? progress.seen,
    restoredAt: restored?.at ?? progress.restoredAt,
    paused,
    isChanged: progress.isChanged || byHand !== undefined,
  };
}

/** After a commit became `revision`. `before`: the services that ran until then. */
export function withAttempt(
  progress: Progress,
  {
    commit,
    revision,
    content,
    owned = [],
    keeps = [],
  }: Pick<Attempt, 'commit' | 'revision' | 'owned' | 'keeps'> & { readonly content: Content },
  before: Content['services'],
): Progress {
  const { hash, rest, services } = content;
  const kept = progress.attempts.filter((one) => keeps.includes(one.revision));
  const differing = Object.keys({ ...before, ...services }).filter(
    (name) => before[name] !== services[name] && !kept.some((one) => Object.hasOwn(one.changed, name)),
  );
  const changed = differing.length > mostChanged ? [] : differing.map((name) => [name, services[name] ?? '']);
  const attempt: Attempt = {
    commit,
    revision,
    hash,
    rest,
    changed: Object.fromEntries(changed),
    ...(owned.length > 0 && owned.length <= mostChanged && { owned }),
    outcome: { status: 'running' },
    ...(keeps.length > 0 && { keeps }),
  };
  const recent = (kept.length > 0 ? progress.attempts : failedAttempts(progress)).slice(-mostAttempts);
  const needed = [completeAttempt(progress), ...recent, ...kept];
  const earlier = progress.attempts.filter((one) => needed.includes(one));
  // What has changed in the rest doesn't concern the kept ones, so it must not count as their fix.
  const attempts = [...earlier.map((one) => (kept.includes(one) ? { ...one, rest } : one)), attempt];
  const cleared = { isChanged: false, isForced: false, permit: null, waiting: null };
  return { ...progress, ...cleared, attempts, base: commit.id, seen: revision };
}

/** After a commit with the content of the last attempt. */
export function withSameContent(progress: Progress, commit: RevisionCommit): Progress {
  const last = progress.attempts.at(-1);
  const attempts = last ? progress.attempts.with(-1, { ...last, commit }) : [];
  return { ...progress, attempts, base: commit.id, permit: null, waiting: null };
}

/** After a person has allowed a commit in spite of a reason to wait. */
export function withApproval(progress: Progress, commit: string, reason: WaitingCommit['reason']): Progress {
  const old = progress.permit?.commit === commit ? progress.permit : { commit, despite: [] };
  return { ...progress, permit: { ...old, despite: [...new Set([...old.despite, reason])] }, waiting: null };
}

type FailedAttempt = Attempt & { readonly outcome: { readonly text: string } };

/** The attempts that have failed since one succeeded, and the failed ones that it still contains. Oldest first. */
export function failedAttempts({ attempts }: Progress): FailedAttempt[] {
  const good = attempts.findLastIndex(({ outcome }) => outcome.status === 'succeeded');
  const { keeps = [] } = attempts[good] ?? {};
  return attempts.filter(
    (one, index): one is FailedAttempt =>
      one.outcome.status === 'failed' && (index > good || keeps.includes(one.revision)),
  );
}

/** Whether the content has all services that the attempt changed, and has them like that. */
export function hasChangeOf({ services }: Content, attempt: Attempt): boolean {
  const changed = Object.entries(attempt.changed);
  return changed.length > 0 && changed.every(([name, was]) => (services[name] ?? '') === was);
}

/** An attempt, and those that it keeps. */
export function withKept({ attempts }: Progress, attempt: Attempt | undefined): Attempt[] {
  return attempts.filter((one) => one === attempt || attempt?.keeps?.includes(one.revision));
}

/** The last attempt of which everything runs. */
export function completeAttempt(progress: Progress): Attempt | undefined {
  return progress.attempts.findLast((one) =>
    withKept(progress, one).every(({ outcome }) => outcome.status === 'succeeded'),
  );
}
