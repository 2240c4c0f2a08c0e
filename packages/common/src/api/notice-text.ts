import type { Notice, NoticeAction } from '../base/errors/notice.js';

/**
 * A notice in one line, with its commands:
 * `The license lic-7 has expired. Install a new license: shoal license install FILE`.
 */
export function noticeText({ text, actions }: Pick<Notice, 'text' | 'actions'>): string {
  // A text that quotes an error may end with a full stop.
  const first = actions.length === 0 ? text : text.replace(/(?<!\.)\.$/, '');
  return [...(text === '' ? [] : [first]), ...actions.map(actionText)].reduce(
    (all, next) => (all === '' ? next : `${all}${all.endsWith('?') ? '' : '.'} ${next}`),
    '',
  );
}

function actionText({ text, command }: NoticeAction): string {
  return `${text}: ${command}`;
}

/** An action that shows details. */
export function seeAction(command: string, link: string | null = null): NoticeAction {
  return { code: 'see', text: 'See', command, link };
}

/** For a node whose agent runs another release than the controller. */
export const upgradeAction: NoticeAction = {
  code: 'upgrade',
  text: 'Upgrade',
  command: 'shoal upgrade',
  link: '/maintenance',
};

/** Advises to correct the spec of a revision that was rejected. */
export function correctAction(revision: number): NoticeAction {
  const link = `/apply?from=${revision}`;
  return {
    code: 'correct',
    text: 'Correct the spec and apply it',
    command: 'shoal apply cluster.yaml',
    link,
  };
}
