import {
  counted,
  createNotice,
  formatDuration,
  type Notice,
  type NoticeCode,
  plainText,
  utcTime,
} from '@shoal/common';
import type { SenderState } from '@shoal/common/export';

/** How long lost data is reported. */
const lossShownMs = 3_600_000;
const behindMs = 15 * 60_000;

/** Reports a destination that fails, can't keep up, or misses data. */
export function exportNotices(state: SenderState, now: number): Notice[] {
  const { name, data, failure, lastDrop, lastGap, backlogMs, dropped } = state;
  const notices: Notice[] = [];
  const add = (code: NoticeCode, at: number, text: string): void => {
    notices.push(createNotice({ code, subject: { kind: 'controller', name: '' }, text, at }));
  };
  // A single failure is usually a connection that the server had just closed.
  if (failure !== undefined && failure.tries > 1) {
    const { since, reason } = failure;
    add(
      'export-failing',
      since,
      `Export of ${data} to ${name} has been failing since ${utcTime(since)}: ${plainText(reason, 300)}`,
    );
  } else if (backlogMs >= behindMs) {
    const minutes = formatDuration(Math.floor(backlogMs / 60_000) * 60_000);
    add('export-behind', now - backlogMs, `Export of ${data} to ${name} is ${minutes} behind`);
  }
  if (lastDrop !== undefined && now - lastDrop.at < lossShownMs) {
    const what = counted(dropped, data === 'logs' ? 'log line' : 'data point');
    const { at, reason } = lastDrop;
    add(
      'export-rejected',
      at,
      `Export to ${name} dropped ${what}, last at ${utcTime(at)}: ${plainText(reason, 300)}`,
    );
  }
  if (lastGap !== undefined && now - lastGap.at < lossShownMs)
    add('export-gap', lastGap.at, `Some ${data} were not sent to ${name}: ${plainText(lastGap.text, 300)}`);
  return notices;
}
