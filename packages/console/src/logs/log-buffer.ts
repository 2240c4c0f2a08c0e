import type { LogLine } from '@shoal/common';
import { compareLines } from '@shoal/common/log-cursor';

/** How much older than the newest line a line can be that another node still had to send, ms. */
const lateMs = 60_000;

/** Identifies a line. */
export function lineKey({ node, cursor }: LogLine): string {
  return `${node} ${cursor}`;
}

/** Both lists in order of time and without duplicates: after a reconnect, the stream repeats lines. */
export function mergeLines(lines: readonly LogLine[], added: readonly LogLine[]): LogLine[] {
  const byKey = new Map([...added, ...lines].map((line) => [lineKey(line), line]));
  return [...byKey.values()].sort(compareLines);
}

/** The time at which a new connection continues after these lines. */
export function resumeAt(lines: readonly LogLine[]): number | undefined {
  const [first, last] = [lines[0], lines.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  return Math.max(first.at, last.at - lateMs);
}
