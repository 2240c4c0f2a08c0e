import { hasUndone, isRolloutEnded, partly, plainText, type RolloutStatus } from '@shoal/common';
import { rollbackWords } from '../../fleet/rollout/notice.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { EventDraft } from './event-draft.js';

/** The newest rollout that the timeline has reported. */
export interface KnownRollout {
  readonly revision: number;
  readonly status: RolloutStatus;
}

/** The part of a rollout that its events are about. */
export type SeenRollout = Pick<
  RolloutState,
  'revision' | 'status' | 'cause' | 'undone' | 'request' | 'nodes'
>;

/** Who applied a revision, and why. */
export interface Author {
  readonly author: string;
  readonly reason: string;
}

const longestReason = 200;

/** What happened to a rollout. `before`: its last known status; undefined: it had not begun. */
export function rolloutEvents(
  before: RolloutStatus | undefined,
  seen: SeenRollout,
  author: Author,
): EventDraft[] {
  const { status } = seen;
  if (status === before) return [];
  const wasOver = before !== undefined && isRolloutEnded(before);
  const isOver = isRolloutEnded(status);
  return [
    ...(before === undefined ? [begunEvent(seen, author)] : []),
    ...(wasOver && !isOver ? [resumedEvent(seen)] : []),
    ...(isOver ? [endedEvent(seen)] : []),
  ];
}

function begunEvent({ revision }: SeenRollout, { author, reason }: Author): EventDraft {
  const why = plainText(reason, longestReason);
  return {
    kind: 'rollout',
    by: author,
    text: `${author} applied revision ${revision}${why === '' ? '' : `: ${why}`}`,
    link: `/rollouts/${revision}`,
  };
}

/** A rollout that had ended is retried or undone. */
function resumedEvent({ revision, request }: SeenRollout): EventDraft {
  const link = `/rollouts/${revision}`;
  if (request === null)
    return { kind: 'rollout', text: `The rollout of revision ${revision} continues`, link };
  const { by, what } = request;
  const text =
    what === 'abort'
      ? `${by} is undoing revision ${revision}`
      : `${by} continued the rollout of revision ${revision}`;
  return { kind: 'rollout', by, text, link };
}

function endedEvent(seen: SeenRollout): EventDraft {
  const { revision, status, request, cause } = seen;
  const ended = { kind: 'rollout-ended', link: `/rollouts/${revision}` } as const;
  const subject = `The rollout of revision ${revision}`;
  const undone = hasUndone(seen) ? ` and was ${partly(seen)}rolled back` : '';
  const broken = rollbackWords(seen);
  const after = broken === '' ? '' : `. ${broken}`;
  if (status === 'failed') {
    const why = plainText(cause, longestReason);
    const text = `${subject} failed${undone}${why === '' ? '' : `: ${why}`}`;
    return { ...ended, severity: 'critical', text: text + after };
  }
  if (status === 'aborted') {
    const by = request?.what === 'abort' ? request.by : null;
    const text =
      by === null ? `${subject} was aborted${undone}` : `${by} aborted the rollout of revision ${revision}`;
    return { ...ended, severity: broken === '' ? 'warning' : 'critical', by, text: text + after };
  }
  if (status === 'superseded') {
    return { ...ended, text: `Revision ${revision} was replaced before its rollout was complete` };
  }
  return { ...ended, text: `${subject} succeeded` };
}
