import type { LogLine } from './views/cluster-views.js';

/** Among lines of the same series, those that arrived later have greater cursors when compared as text. */
export function cursorSeries({ node, cursor }: Pick<LogLine, 'node' | 'cursor'>): string {
  return `${node} ${cursor.slice(0, cursor.lastIndexOf(':') + 1)}`;
}
