// A spec that is applied by hand pauses following. Agents and the lower layers don't know about Git, so their advice
// is reworded here, on its way to the caller.

import {
  failureText,
  type MaybeCoded,
  type NoticeAction,
  noticeText,
  type Quoting,
  quotingText,
  type RolloutView,
  ShoalError,
  specWords,
} from '@shoal/common';

/** What replaces the actions that apply a spec, by their codes. */
const gitActions: ReadonlyMap<unknown, Partial<NoticeAction>> = new Map([
  ['correct', { text: 'Correct the spec and push it', command: specWords.git.command }],
  ['spec-edit', { command: specWords.git.command }],
  ['apply-pending', { text: 'Roll it out', command: 'shoal git retry' }],
]);

/** The fields that have advice, or lead to it. Others may have users' data. */
const fields =
  'rollout rollouts node nodes event events failed failure notice notices actions watch message'.split(' ');

/** Whether the answers of an operation can have advice. */
export function givesAdvice(operation: string): boolean {
  return /^(status|rollout|node|event)\.|^service\.get$/.test(operation);
}

/** An answer or an error, with advice for a cluster that follows a branch. The same value if it has none. */
export function withGitAdvice<T>(value: T): T {
  if (ShoalError.is(value)) return advisedError(value) as T;
  if (Array.isArray(value)) {
    const items = value.map(withGitAdvice);
    return items.some((item, index) => item !== value[index]) ? (items as T) : value;
  }
  if (typeof value !== 'object' || value === null) return value;
  if ('code' in value && 'command' in value && gitActions.has(value.code))
    return { ...value, ...gitActions.get(value.code), link: '/git' };
  let result = value as Record<string, unknown>;
  if ('text' in value && 'failure' in value) {
    const text = quotingText(value as Quoting, 'git');
    if (text !== value.text) result = { ...result, text };
  }
  for (const field of fields) {
    const next = field === 'message' ? advisedMessage(result) : withGitAdvice(result[field]);
    if (next !== result[field]) result = { ...result, [field]: next };
  }
  return result as T;
}

/** A rollout's message repeats its notice, which has been reworded before. A failure's comes from its codes. */
function advisedMessage({
  message,
  notice,
  parts = [],
}: Partial<MaybeCoded & RolloutView>): string | undefined {
  if (typeof message !== 'string') return message;
  return notice ? `${noticeText(notice)}.` : failureText({ message, parts }, 'git');
}

function advisedError(error: ShoalError): ShoalError {
  const json = error.toJSON();
  const advised = withGitAdvice(error.gitHint === undefined ? json : { ...json, hint: error.gitHint });
  return advised === json ? error : ShoalError.fromJson(advised);
}
