import { inflateSync } from 'node:zlib';
import { earliestLogTime, type ParserName, timeOfLine } from '@shoal/common';
import type { SpoolRecord } from '../spool/entry.js';

/** Where lines come from. Names are short because every record has them. */
export interface LineOrigin {
  /** Service and source. */
  readonly v: string;
  readonly s: string;
  /** Parser; absent: plain. */
  readonly x?: ParserName;
  /** Fields that the source itself provides. */
  readonly f?: Readonly<Record<string, string>>;
}

/** A single log line in the spool. It is parsed when it is sent. */
export interface SpooledLine extends LineOrigin {
  /** Milliseconds since the epoch: when it was written if the source knows, otherwise when it was read. */
  readonly t: number;
  readonly l: string;
}

/** Consecutive log lines in the spool, as they are sent (proto: `LogBlock`). */
export interface SpooledBlock extends LineOrigin {
  /** The compressed lines, as base64. */
  readonly text: string;
  readonly textBytes: number;
  readonly timesMs: readonly number[];
  readonly lineCounts: readonly number[];
}

/** A record in the spool of logs. */
export type SpooledLog = SpooledLine | SpooledBlock;

/** A line's own time, or else `readAt`. 0 if the clock isn't set: then the controller uses the time of arrival. */
export function sentTime(parser: ParserName | undefined, line: string, readAt: number): number {
  return (parser && timeOfLine(parser, line, readAt)) ?? (readAt >= earliestLogTime ? readAt : 0);
}

/** The record's lines, each with its own sequence number. */
export function expandRecord({ sequence, payload }: SpoolRecord<SpooledLog>): SpoolRecord<SpooledLine>[] {
  if ('l' in payload) return [{ sequence, payload }];
  const { text, textBytes: _, timesMs, lineCounts, ...origin } = payload;
  const times = timesMs.flatMap((time, run) => new Array<number>(lineCounts[run] ?? 0).fill(time));
  const lines = decompressLines(text);
  return times.map((t, index) => ({
    sequence: sequence - times.length + 1 + index,
    payload: { ...origin, t, l: lines[index] ?? "[shoal] This line was damaged in the agent's spool" },
  }));
}

function decompressLines(text: string): readonly string[] {
  try {
    return inflateSync(Buffer.from(text, 'base64')).toString().split('\n');
  } catch {
    return [];
  }
}
