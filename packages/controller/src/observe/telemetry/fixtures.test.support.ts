import { createLogger, type Logger, type LogRecord__Output, type StatSample__Output } from '@shoal/common';
import type { LineBytes } from './storage.js';

export const silent: Logger = createLogger({ name: 'test', level: 'silent' });

/** Records with sequence numbers `from` to `to`, a second apart by default. */
export function logRecords(
  from: number,
  to: number,
  of: Partial<LogRecord__Output> & { readonly startAt?: number; readonly stepMs?: number } = {},
): LogRecord__Output[] {
  const { startAt = 1_000_000, stepMs = 1000, ...rest } = of;
  return Array.from({ length: to - from + 1 }, (_, index) => ({
    sequence: from + index,
    atMs: startAt + (from + index) * stepMs,
    service: 'web',
    source: 'access',
    line: `line ${from + index}`,
    fields: {},
    ...rest,
  }));
}

/** Lines in one buffer, as those of a batch that has arrived. */
export function lineBytes(lines: readonly Buffer[]): LineBytes[] {
  const data = Buffer.concat(lines.flatMap((line) => [line, Buffer.from('\n')]));
  let end = 0;
  return lines.map(({ length }) => {
    end += length + 1;
    return { data, start: end - length - 1, length };
  });
}

export function sample(sequence: number, atMs: number, values: Record<string, number>): StatSample__Output {
  return { sequence, atMs, values, traffic: [] };
}
