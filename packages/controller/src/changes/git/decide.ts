import { listed, type RevisionCommit, type Role, type WaitingCommit } from '@shoal/common';
import type { Content } from './content.js';
import { type Attempt, failedAttempts, hasChangeOf, type Progress } from './progress.js';

/** Why a commit isn't applied. */
export type Obstacle = Omit<WaitingCommit, 'commit'>;

/** The newest commit of the branch. */
export interface Candidate {
  readonly commit: RevisionCommit;
  /** It doesn't descend from `Progress.base`. */
  readonly isRewritten: boolean;
  /** Its content, or why that can't be used. */
  readonly content: Content | Obstacle;
}

/** A service that a commit takes from nodes. */
export interface Removal {
  readonly service: string;
  readonly hasData: boolean;
  /** It stays, but loses clients or returns to a release from before a migration, as this sentence says. */
  readonly harm?: string;
}

/** All that the decision depends on. */
export interface Facts {
  readonly progress: Progress;
  readonly candidate: Candidate;
  readonly role: Role;
  /** A revision that is being rolled out to services that the commit changes; undefined: none, or it only retries. */
  readonly rollingOut: number | undefined;
  /** Failed revisions that the commit contains, but can leave out, because it has other changes. Default: none. */
  readonly skipped?: readonly number[];
  /** Undefined: the commit isn't planned yet. */
  readonly removals?: readonly Removal[];
}

/** `note`: it changes nothing, so it counts as running. `plan`: decide again, with `removals`. */
export type Decision = 'nothing' | 'note' | 'plan' | 'apply' | Obstacle;

/** The text of a removal names a force push too, and whoever approves a commit has reviewed it. */
const alsoApproves: Partial<Record<Obstacle['reason'], readonly Obstacle['reason'][]>> = {
  removal: ['force-push', 'review'],
  'force-push': ['review'],
  busy: ['review'],
};

/** What to do with the newest commit of the branch. */
export function decide(facts: Facts): Decision {
  const { progress, candidate } = facts;
  const { commit, content } = candidate;
  const last = progress.attempts.at(-1);
  const current = last?.outcome.status === 'failed' || progress.isForced ? undefined : last;
  const isTaken = progress.base === commit.id;
  const isSame = 'hash' in content && content.hash === current?.hash;
  // Signers that were changed later say nothing about a commit that already runs.
  const wasTrusted = 'reason' in content && content.reason === 'unsigned' && current !== undefined;
  if (isTaken && (isSame || wasTrusted)) return 'nothing';
  if (progress.paused !== null) return { reason: 'paused', text: 'Following is paused' };
  if ('reason' in content) return content;
  const despite = progress.permit?.commit === commit.id ? progress.permit.despite : [];
  const waived = despite.flatMap((reason) => [reason, ...(alsoApproves[reason] ?? [])]);
  const text = `The branch was rewritten by a force push: it no longer contains ${progress.base?.slice(0, 7)}`;
  const isUnapproved = candidate.isRewritten && !isTaken && !waived.includes('force-push');
  const forcePush = isUnapproved ? ({ reason: 'force-push', text } as const) : undefined;
  if (isSame) return forcePush ?? 'note';
  const found = [
    ...obstacles(forcePush ? { ...facts, rollingOut: undefined } : facts, content),
    ...approvals(facts, content, forcePush),
  ];
  return (
    found.find(({ reason }) => !waived.includes(reason)) ?? (facts.removals === undefined ? 'plan' : 'apply')
  );
}

/** The most lasting one is first. */
function obstacles({ progress, candidate, rollingOut, skipped = [] }: Facts, content: Content): Obstacle[] {
  const found: Obstacle[] = [];
  const { commit: earlier, ...known } = progress.waiting ?? { commit: undefined };
  // A plan found these, and isn't repeated at each poll.
  if (
    'reason' in known &&
    earlier?.id === candidate.commit.id &&
    ['refused', 'removal', 'old-secret', 'force-push', 'review'].includes(known.reason)
  )
    found.push(known);
  const last = progress.attempts.at(-1);
  const isSkipped = (attempt: Attempt): boolean =>
    skipped.includes(attempt.revision) && !(attempt === last && attempt.hash === content.hash);
  const failed = failedAttempts(progress).findLast((one) => repeats(content, one) && !isSkipped(one));
  if (failed !== undefined) {
    const { commit, outcome } = failed;
    const still =
      commit.id === candidate.commit.id ? '' : `It still has the change of ${commit.id.slice(0, 7)}. `;
    found.push({ reason: 'failed', text: still + outcome.text });
  }
  if (rollingOut !== undefined)
    found.push({ reason: 'busy', text: `Revision ${rollingOut} is being rolled out` });
  return found;
}

/** What a person must approve. It is only asked after the plan, so that one question has everything. */
function approvals(
  { progress, role, removals }: Facts,
  content: Content,
  forcePush: Obstacle | undefined,
): Obstacle[] {
  // What the last attempt did was approved then, unless a person has intervened since.
  const last = progress.isChanged || progress.base === null ? undefined : progress.attempts.at(-1);
  const found = forcePush ? [forcePush] : [];
  if (removals === undefined) return [];
  if (last?.hash === content.hash) return found;
  const approved =
    last === undefined || last.outcome.status === 'succeeded' || 'isAborted' in last.outcome
      ? {}
      : last.changed;
  // At first, a wrong folder or environment could remove everything.
  const names = removals
    .filter(({ hasData, harm }) => harm === undefined && (hasData || progress.base === null))
    .filter(({ service }) => approved[service] !== (content.services[service] ?? ''))
    .map(({ service, hasData }) => (hasData ? `${service} (has data)` : service));
  const who = progress.base === null ? 'This first commit' : 'It';
  const texts = [
    ...(names.length > 0 ? [`${who} removes services from nodes: ${listed(names, 10)}`] : []),
    ...removals.flatMap(({ harm }) => harm?.replace(/\.$/, '') ?? []),
  ];
  if (texts.length > 0)
    found.unshift({ reason: 'removal', text: [forcePush?.text ?? [], texts].flat().join('. ') });
  if (role === 'viewer')
    found.push({ reason: 'review', text: 'The source is a viewer, so each change needs approval' });
  return found;
}

/** Whether the content differs from the attempt only in services that the attempt didn't change. */
function repeats(content: Content, attempt: Attempt): boolean {
  return content.hash === attempt.hash || (content.rest === attempt.rest && hasChangeOf(content, attempt));
}
