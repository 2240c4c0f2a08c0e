import {
  type AppliedCommit,
  createNotice,
  type GitPause,
  type GitSourceView,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeDraft,
  plainText,
  seeAction,
  type WaitingCommit,
} from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';
import type { Fetched } from './follower.js';
import { hostKeyView } from './host-keys.js';
import { type Attempt, completeAttempt, withKept } from './progress.js';
import { parseRemote } from './remote.js';
import type { Source } from './source.js';

export const alertCodes = { 'git-blocked': 'warning' } as const;

type Draft = Omit<NoticeDraft, 'subject'>;

const link = '/git';
const see = seeAction('shoal git status', link);
const action = (name: string, text: string, more = ''): NoticeAction => ({
  code: `git-${name}`,
  text,
  command: `shoal git ${name}${more}`,
  link,
});

function applied(attempt: Attempt | undefined): AppliedCommit | null {
  return attempt === undefined ? null : { commit: attempt.commit, revision: attempt.revision };
}

/** The source without its secrets. Callers with a scope don't see why a rollout failed: that may be outside it. */
export function sourceView(
  { settings, progress }: Source,
  { fetchedAt, problem }: Fetched,
  isScoped: boolean,
): GitSourceView {
  const { url, branch, folder, environment, intervalMs, rights, hasToken, hasWebhook } = settings;
  const { attempts, paused } = progress;
  const isSsh = parseRemote(url).protocol === 'ssh';
  const last = attempts.at(-1);
  const failures = withKept(progress, last).filter(({ outcome }) => outcome.status === 'failed');
  const failure = failures.at(-1)?.outcome;
  // The follower stores this a moment later, but not while it can't fetch.
  const failed =
    last && failure?.status === 'failed'
      ? ({ commit: last.commit, reason: 'failed', text: failure.text } as const)
      : null;
  const waiting = progress.waiting ?? failed;
  const view = {
    ...{
      url,
      branch,
      folder,
      environment,
      intervalMs,
      ...rights,
      hasToken,
      hasWebhook,
      fetchedAt,
      problem,
      paused,
    },
    deployKey: isSsh ? settings.deployKey : null,
    hostKey: isSsh ? hostKeyView(settings.hostKey) : null,
    requiresSignature: settings.signers !== null,
    running: applied(completeAttempt(progress)),
    rollingOut: applied(attempts.findLast(({ outcome }) => outcome.status === 'running')),
    waiting:
      isScoped && waiting?.reason === 'failed'
        ? { ...waiting, text: 'Its change failed or was undone' }
        : waiting,
  };
  const isPartly = !isScoped && progress.waiting === null && last?.outcome.status !== 'failed';
  const behind = failures.flatMap(({ changed, owned = [] }) =>
    Object.keys(changed).length > 0 ? Object.keys(changed) : owned,
  );
  return { ...view, notices: noticesOf(view, isPartly ? [...new Set(behind)] : []) };
}

/** `behind`: the only services that lack the waiting commit. Empty: it isn't applied at all. */
function noticesOf(
  { branch, problem, paused, waiting }: Omit<GitSourceView, 'notices'>,
  behind: readonly string[],
): Notice[] {
  const subject = { kind: 'git', name: branch } as const;
  const drafts: (Draft | false | null)[] = [
    problem && { code: 'git-fetch-failed', text: `Git branch ${branch} isn't followed: ${problem.text}` },
    paused && pauseNotice(branch, paused),
    waiting?.reason !== 'paused' && waiting && waitingNotice(waiting, behind),
  ];
  return drafts.flatMap((draft) => (draft ? createNotice({ subject, ...draft }) : []));
}

function pauseNotice(branch: string, { cause, by, at, revision }: GitPause): Draft {
  const why = {
    request: `${by} paused it`,
    change: `${by} made revision ${revision} by hand`,
    restore: 'a backup was restored',
  };
  const patch = cause === 'change' ? [action('patch', 'Get the change for the repository')] : [];
  const actions = [...patch, action('resume', 'Continue')];
  return {
    code: 'git-paused',
    severity: cause === 'request' ? 'info' : 'warning',
    text: `Git branch ${branch} isn't followed, because ${why[cause]}`,
    at,
    actions,
  };
}

function waitingNotice({ commit, reason, text }: WaitingCommit, behind: readonly string[]) {
  const id = commit.id.slice(0, 7);
  const approve = action('approve', 'Apply it', ` ${id}`);
  const retry = action('retry', 'Push a fix or a revert, or try it again');
  const actions: Partial<Record<WaitingCommit['reason'], NoticeAction>> = {
    removal: approve,
    'old-secret': approve,
    'force-push': approve,
    review: approve,
    busy: { ...approve, text: 'Wait, or let it replace a rollout in progress', link: null },
    failed: retry,
    refused: retry,
  };
  const where = behind.length === 0 ? '' : ` to ${listed(behind, 5)}`;
  return {
    code: 'git-commit-waiting',
    severity: reason === 'busy' ? 'info' : 'warning',
    text: `Commit ${id} (${plainText(commit.subject, 60)}) isn't applied${where}. ${text}`,
    actions: [actions[reason] ?? see],
  } as const;
}

/** Wrong while a person has to act, unless one has asked for the pause. */
export function gitConditions({
  branch,
  paused,
  notices,
}: GitSourceView): Condition<keyof typeof alertCodes>[] {
  const [notice] = notices.filter(({ severity }) => severity !== 'info');
  if (notice === undefined || paused?.cause === 'request') return [];
  const text = `Commits of Git branch ${branch} aren't applied`;
  return [
    { code: 'git-blocked', subject: { kind: 'git', name: branch }, text, details: notice.text, nodes: [] },
  ];
}
