import {
  correctAction,
  failedRollbacks,
  hasUndone,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  type RolloutRequestView,
  seeAction,
  upgradeAction,
} from '@shoal/common';
import { brokeOldRelease } from '@shoal/common/words';
import { canAccept } from './after-task.js';
import { nodeNames } from './node-names.js';
import { requestWords, restoreCommand } from './requests.js';
import { nodesAwaitingUpgrade, type RolloutNode, type RolloutState } from './state.js';

type Words = Pick<Notice, 'text' | 'actions'>;

/** A notice about the rollout's status, which determines its code and severity. */
function noticeOf(state: RolloutState, words: Words, at = state.endedAt): Notice {
  const { status, revision } = state;
  const needsSomebody =
    status === 'paused' ||
    status === 'awaiting-promotion' ||
    isRejected(state) ||
    (status !== 'failed' && nodesAwaitingUpgrade(state).length > 0);
  return {
    code: `rollout-${status}` satisfies NoticeCode,
    severity: needsSomebody ? 'warning' : status === 'failed' ? 'critical' : 'info',
    subject: { kind: 'rollout', name: String(revision) },
    at,
    ...words,
  };
}

/** The revision was rejected before any node was changed. */
export function isRejected(state: RolloutState): boolean {
  return state.status === 'failed' && state.undone && !hasUndone(state);
}

/**
 * The state of a rollout for people: what it is waiting for and what they can do; null: nothing to report.
 * `newest`: revision of the newest rollout.
 */
export function rolloutNotice(state: RolloutState, newest: number): Notice | null {
  const found = withUpgradeWords(wordsOf(state, newest), state);
  return found.text === '' && found.actions.length === 0 ? null : noticeOf(state, found);
}

/** Replaces the notice of a rollout that hasn't ended, while the controller may change no node. */
export function heldNotice(state: RolloutState): Notice {
  const actions = [seeAction('shoal status', '/')];
  const words = {
    text: 'The rollout is waiting, because the controller is on hold and changes no node',
    actions,
  };
  return { ...noticeOf(state, words), code: 'rollout-on-hold' satisfies NoticeCode, severity: 'warning' };
}

/**
 * The notice in the status of the cluster: the newest rollout failed, or its canary has been waiting for
 * promotion for a minute or more.
 */
export function attentionNotice(state: RolloutState, now: number): Notice | undefined {
  const { status, revision, policy, nodes } = state;
  if (status === 'failed') {
    const actions = [seeAction(`shoal rollout show --revision ${revision}`, `/rollouts/${revision}`)];
    const how = isRejected(state) ? 'was rejected; nothing was changed' : 'failed';
    const text = sentences(
      `The rollout of revision ${revision} ${how}`,
      policy.isUndo && `It should have replaced revision ${state.from}, which went bad after its rollout`,
      rollbackWords(state),
    );
    return noticeOf(state, { text, actions });
  }
  if (policy.isUndo) {
    const actions = [seeAction(`shoal rollout show --revision ${state.from}`, `/rollouts/${state.from}`)];
    const text = `Revision ${state.from} went bad after its rollout, so revision ${revision} restores the one before`;
    return {
      ...noticeOf(state, { text, actions }, state.startedAt),
      code: 'revision-restored' satisfies NoticeCode,
      severity: 'warning',
    };
  }
  if (status !== 'awaiting-promotion' || policy.canary.promoteAfterMs !== null) return undefined;
  const canary = nodes.filter(({ batch, endedAt }) => batch === 1 && endedAt !== null);
  const since = Math.max(state.startedAt, ...canary.map(({ endedAt }) => endedAt ?? 0));
  const minutes = Math.floor((now - since) / 60_000);
  if (minutes < 1) return undefined;
  const to = nodes.filter((node) => node.status === 'pending').length;
  const text = `The rollout of revision ${revision} has been waiting for promotion for ${minutes} min; ${to} ${to === 1 ? 'node is' : 'nodes are'} left`;
  return noticeOf(state, { text, actions: [action(state, 'promote'), action(state, 'abort')] }, since);
}

const requests: Readonly<Record<RolloutRequestView['what'] | 'accept', string>> = {
  accept: 'If its answers are intended, accept it',
  pause: 'Pause it',
  resume: 'Resume it',
  promote: 'Promote it',
  retry: 'Try again',
  abort: 'Undo it',
};

function action(
  { revision }: RolloutState,
  what: keyof typeof requests,
  text = requests[what],
): NoticeAction {
  const command = `shoal rollout ${what} --revision ${revision}`;
  return { code: `rollout-${what}`, text, command, link: `/rollouts/${revision}` };
}

function restoreAction(state: RolloutState, revision: number, text: string): NoticeAction {
  return {
    code: 'revision-restore',
    text,
    command: restoreCommand(state, revision),
    link: `/revisions/${revision}`,
  };
}

/** A sentence about some nodes; undefined if there are none. */
function about(nodes: readonly RolloutNode[], words: (one: boolean) => string): string | undefined {
  return nodes.length === 0 ? undefined : `${nodeNames(nodes)} ${words(nodes.length === 1)}`;
}

function sentences(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined && part !== '').join('. ');
}

function words(actions: readonly NoticeAction[], ...parts: readonly (string | undefined)[]): Words {
  return { text: sentences(...parts), actions };
}

/** Adds the nodes that can't be changed before an upgrade. */
function withUpgradeWords(found: Words, state: RolloutState): Words {
  const waiting = nodesAwaitingUpgrade(state);
  if (waiting.length === 0) return found;
  const texts = (['agent', 'controller'] as const).map((side) =>
    about(
      waiting.filter(({ needsUpgrade }) => needsUpgrade === side),
      (one) => {
        const who = side === 'controller' ? 'the controller is' : one ? 'its agent is' : 'their agents are';
        return `${one ? 'keeps its' : 'keep their'} current configuration until ${who} upgraded`;
      },
    ),
  );
  return words([...found.actions, upgradeAction], found.text, ...texts);
}

/** Which node and step failed. The node's failure has the details. */
function failureWords(state: RolloutState): string {
  // Nodes that come earlier in the list may have failed later, in their rollback.
  const [failed] = state.nodes
    .filter(({ failure }) => failure !== null)
    .sort((a, b) => (a.endedAt ?? 0) - (b.endedAt ?? 0));
  if (failed?.failure == null) return state.cause;
  const { service, step } = failed.failure;
  const where = service === '' ? step : `${service}/${step}`;
  return `${state.cause || `${failed.node} failed`} (${where})`;
}

function wordsOf(state: RolloutState, newest: number): Words {
  switch (state.status) {
    case 'running':
      return runningWords(state);
    case 'paused': {
      const busy = state.nodes.filter(({ status }) => status === 'offered');
      const who = state.request === null ? 'It is paused' : requestWords(state.request);
      return words(
        [action(state, 'resume')],
        who,
        about(busy, (one) => `${one ? 'is' : 'are'} still in progress`),
      );
    }
    case 'awaiting-promotion':
      return awaitingWords(state);
    case 'undoing':
      return words([], undoingText(state));
    case 'succeeded':
      return succeededWords(state, newest);
    case 'superseded':
      return words([], 'A newer revision was applied before this one was complete');
    case 'failed':
    case 'aborted':
      return endWords(state, newest);
  }
}

function runningWords(state: RolloutState): Words {
  const busy = state.nodes.filter(({ status }) => status === 'offered');
  const batch = busy.reduce((first, node) => Math.min(first, node.batch), Number.POSITIVE_INFINITY);
  const where = Number.isFinite(batch) ? `Batch ${batch} of ${state.batches}: ` : '';
  const waits =
    busy.length > 0 ? `${where}${where === '' ? 'W' : 'w'}aiting for ${nodeNames(busy)}` : state.waits;
  const retrying = busy.filter(({ retry }) => retry !== undefined);
  const [first] = retrying;
  if (first?.retry === undefined) return words([], waits);
  const { message } = first.retry;
  const why = `${nodeNames(retrying)} ${retrying.length === 1 ? 'is' : 'are'} retrying (${message})`;
  return words([action(state, 'retry', 'Try now')], waits, why);
}

function awaitingWords(state: RolloutState): Words {
  const canary = state.nodes.filter(({ batch, status }) => batch === 1 && status === 'succeeded');
  const { promoteAfterMs } = state.policy.canary;
  return words(
    [action(state, 'promote'), action(state, 'abort')],
    about(canary, (one) => `${one ? 'runs' : 'run'} it`),
    state.waits,
    promoteAfterMs === null
      ? 'Waiting for promotion'
      : `It continues automatically once the canary has been healthy for ${Math.round(promoteAfterMs / 1000)} s`,
  );
}

function undoingText(state: RolloutState): string {
  const back = state.nodes.filter(({ status }) => status === 'undone').length;
  const undoing = state.nodes.filter(({ status }) => status === 'undoing');
  const why =
    state.ending === 'aborted' && state.request !== null ? requestWords(state.request) : failureWords(state);
  if (back + undoing.length === 0) return why;
  const left = `${undoing.length} to go${undoing.length > 0 ? ` (${nodeNames(undoing)})` : ''}`;
  return sentences(why, `Undoing its changes: ${back} done, ${left}`);
}

function succeededWords(state: RolloutState, newest: number): Words {
  const of = (wanted: RolloutNode['status']): RolloutNode[] =>
    state.nodes.filter(({ status }) => status === wanted);
  const failed = of('failed');
  return words(
    failed.length > 0 && newest <= state.revision ? [action(state, 'retry')] : [],
    about(
      of('offline').filter(({ needsUpgrade }) => !needsUpgrade),
      (one) => `${one ? 'is' : 'are'} offline and will receive it on reconnecting`,
    ),
    about(of('offered'), (one) => `${one ? 'is' : 'are'} being retried`),
    about(failed, () => 'failed after reconnecting'),
  );
}

function endWords(state: RolloutState, newest: number): Words {
  const { nodes, undone, status, request, revision } = state;
  const of = (wanted: RolloutNode['status']): RolloutNode[] => nodes.filter((node) => node.status === wanted);
  const left = nodes.filter((node) => node.status === 'succeeded' && node.startedAt !== null);
  const firstTimers = left.filter(({ previous }) => previous === 0);
  const stuck = undone ? [] : of('failed').filter(({ previous }) => previous > 0);
  const why = status === 'aborted' && request !== null ? requestWords(request) : failureWords(state);
  if (state.queued) return words([], why, 'Nothing was changed');
  const isOld = newest > revision;
  const { migrated = [] } = state;
  const canUndo = migrated.length === 0 && !undone && (left.length > 0 || stuck.length > 0);
  return words(
    isOld
      ? [restoreAction(state, revision, 'Apply this revision again')]
      : [
          ...(canAccept(state) ? [action(state, 'accept')] : []),
          ...(brokeOldRelease(state)
            ? [action(state, 'accept', 'If the old release may fail until it is replaced, migrate anyway')]
            : []),
          ...(isRejected(state) || migrated.length > 0 ? [correctAction(revision)] : []),
          ...(migrated.length > 0
            ? [restoreAction(state, state.from, 'Or, if the old version still works, restore it')]
            : []),
          ...(canUndo ? [action(state, 'abort', 'Undo its changes')] : []),
          action(
            state,
            'retry',
            isRejected(state) ? 'Or solve the problem on the node and try again' : undefined,
          ),
        ],
    why,
    undone ? undoneWords(state) : undefined,
    rollbackWords(state),
    migrated.length > 0
      ? `No node returns to the old version of ${migrated.join(', ')}, because its task has run, or may have`
      : undefined,
    canAccept(state) && !isOld
      ? 'The refused version keeps running, drained while other instances serve'
      : undefined,
    about(of('undoing'), (one) => `${one ? 'is' : 'are'} not restored yet (offline nodes: on reconnecting)`),
    about(of('offered'), (one) => `${one ? 'is' : 'are'} still in progress`),
    about(firstTimers, (one) => `ran nothing before and ${one ? 'keeps' : 'keep'} revision ${revision}`),
    about(
      left.filter(({ previous }) => previous > 0),
      (one) => `${one ? 'keeps' : 'keep'} revision ${revision}`,
    ),
    isOld ? `Revision ${newest} was applied after it` : undefined,
  );
}

function undoneWords(state: RolloutState): string {
  const failed = failedRollbacks(state);
  const steps = failed.flatMap(({ failure, evidence = [] }) =>
    [failure, ...evidence].flatMap((one) => one?.lastingSteps ?? []),
  );
  if (failed.length > 0)
    return `Its changes were only partly undone: ${steps.length === 0 ? 'a step' : listed([...new Set(steps)], 3)} couldn't be undone on ${nodeNames(failed)}`;
  if (rollbackWords(state) !== '') return '';
  const kept = state.nodes.filter(({ previous }) => previous > state.from && state.from > 0);
  return sentences(
    hasUndone(state) ? 'Its changes were undone' : 'Nothing was changed',
    kept.length === 0
      ? ''
      : `The unfinished revision ${Math.max(...kept.map(({ previous }) => previous))} stays on ${nodeNames(kept)}`,
  );
}

/** Where a rollback didn't end with a working previous version; empty: nowhere. The nodes' failures have the details. */
export function rollbackWords({ nodes }: Pick<RolloutState, 'nodes'>): string {
  const [back = [], stuck = []] = [true, false].map((undone) =>
    nodes.filter(({ failure }) => failure?.rollbackFailure !== undefined && failure.undone === undone),
  );
  return sentences(
    back.length === 0 ? '' : `The previous version is back, but doesn't work on ${nodeNames(back)}`,
    stuck.length === 0 ? '' : `The rollback failed on ${nodeNames(stuck)}`,
  );
}
