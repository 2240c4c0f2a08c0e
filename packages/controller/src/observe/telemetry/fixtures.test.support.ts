import { deflateSync } from 'node:zlib';
import { createLogger, type Logger, type LogRecord__Output, type StatSample__Output } from '@shoal/common';
import type { LineBytes, ReceivedBlock } from './storage.js';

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

/** Consecutive records of one source as a block. */
export function logBlock(records: readonly LogRecord__Output[]): ReceivedBlock {
  const { sequence, service, source, fields, parser = '' } = records[0] as LogRecord__Output;
  const text = Buffer.from(records.map(({ line }) => `${line}\n`).join(''));
  const starts = records.flatMap(({ atMs }, index) =>
    atMs === records[index - 1]?.atMs ? [] : [{ atMs, index }],
  );
  return {
    firstSequence: sequence,
    service,
    source,
    parser,
    fields,
    text: deflateSync(text, { level: 1 }),
    textBytes: text.length,
    timesMs: starts.map(({ atMs }) => atMs),
    lineCounts: starts.map(({ index }, run) => (starts[run + 1]?.index ?? records.length) - index),
  };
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
