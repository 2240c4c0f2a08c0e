import type { LogLine } from './views/cluster-views.js';

/** Among lines of the same series, those that arrived later have greater cursors when compared as text. */
export function cursorSeries({ node, cursor }: Pick<LogLine, 'node' | 'cursor'>): string {
  return `${node} ${cursor.slice(0, cursor.lastIndexOf(':') + 1)}`;
}

/** A place in the order of all log lines: by time, then by cursor. */
export type LogPosition = Pick<LogLine, 'at' | 'cursor'>;

/** The text for `before` and `after` of `log.search`. */
export function logPosition({ at, cursor }: LogPosition): string {
  return `${at}/${cursor}`;
}

/** The reverse of `logPosition`. The operation's schema has checked the text. */
export function parseLogPosition(text: string): LogPosition {
  const slash = text.indexOf('/');
  return { at: Number(text.slice(0, slash)), cursor: text.slice(slash + 1) };
}

/** Negative if `a` comes first in the order of all log lines. */
export function compareLines(a: LogPosition, b: LogPosition): number {
  return a.at - b.at || (a.cursor < b.cursor ? -1 : a.cursor > b.cursor ? 1 : 0);
}
