import { listed, type RevisionCommit, type Role, type WaitingCommit } from '@shoal/common';
import type { Content } from './content.js';
import { type Attempt, failedAttempts, type Progress } from './progress.js';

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
}

/** All that the decision depends on. */
export interface Facts {
  readonly progress: Progress;
  readonly candidate: Candidate;
  readonly role: Role;
  /** The revision that is being rolled out; undefined: none. */
  readonly rollingOut: number | undefined;
  /** Undefined: the commit isn't planned yet. */
  readonly removals?: readonly Removal[];
}

/** `note`: it changes nothing, so it counts as running. `plan`: decide again, with `removals`. */
export type Decision = 'nothing' | 'note' | 'plan' | 'apply' | Obstacle;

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
  if (candidate.isRewritten && !isTaken && !despite.includes('force-push')) {
    const text = `The branch was rewritten by a force push: it no longer contains ${progress.base?.slice(0, 7)}`;
    return { reason: 'force-push', text };
  }
  if (isSame) return 'note';
  // Whoever has approved the commit for another reason has reviewed it.
  const waived =
    despite.includes('removal') || despite.includes('force-push') ? [...despite, 'review'] : despite;
  const obstacle = obstacles(facts, content).find(({ reason }) => !waived.includes(reason));
  return obstacle ?? (facts.removals === undefined ? 'plan' : 'apply');
}

/** The most lasting one is first. */
function obstacles({ progress, candidate, role, rollingOut, removals }: Facts, content: Content): Obstacle[] {
  const found: Obstacle[] = [];
  const { commit: earlier, ...known } = progress.waiting ?? { commit: undefined };
  // A plan found these, and isn't repeated at each poll.
  if (
    'reason' in known &&
    earlier?.id === candidate.commit.id &&
    ['refused', 'removal', 'review'].includes(known.reason)
  )
    found.push(known);
  const failed = failedAttempts(progress).findLast((attempt) => repeats(content, attempt));
  if (failed !== undefined) {
    const { commit, outcome } = failed;
    const still =
      commit.id === candidate.commit.id ? '' : `It still has the change of ${commit.id.slice(0, 7)}. `;
    found.push({ reason: 'failed', text: still + outcome.text });
  }
  if (rollingOut !== undefined)
    found.push({ reason: 'busy', text: `Revision ${rollingOut} is being rolled out` });
  if (removals === undefined) return found;
  // At first, a wrong folder or environment could remove everything.
  const names = removals
    .filter(({ hasData }) => hasData || progress.base === null)
    .map(({ service, hasData }) => (hasData ? `${service} (has data)` : service));
  const who = progress.base === null ? 'This first commit' : 'It';
  if (names.length > 0)
    found.push({ reason: 'removal', text: `${who} removes services from nodes: ${listed(names, 10)}` });
  if (role === 'viewer')
    found.push({ reason: 'review', text: 'The source is a viewer, so each change needs approval' });
  return found;
}

/** Whether the content differs from the attempt only in services that the attempt didn't change. */
function repeats({ hash, rest, services }: Content, attempt: Attempt): boolean {
  const changed = Object.entries(attempt.changed);
  const isKept = changed.length > 0 && changed.every(([name, was]) => (services[name] ?? '') === was);
  return hash === attempt.hash || (isKept && rest === attempt.rest);
}
