import type { LogLine } from '@shoal/common';
import { compareLines } from '@shoal/common/log-cursor';

/** Identifies a line. */
export function lineKey({ node, cursor }: LogLine): string {
  return `${node} ${cursor}`;
}

/** Both lists in order of time and without duplicates: after a reconnect, the stream repeats lines. */
export function mergeLines(lines: readonly LogLine[], added: readonly LogLine[]): LogLine[] {
  const byKey = new Map([...added, ...lines].map((line) => [lineKey(line), line]));
  return [...byKey.values()].sort(compareLines);
}
