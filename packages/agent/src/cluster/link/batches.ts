import { type LogBatch, lineCount, parseLine, type StatBatch, type TrafficCounts } from '@shoal/common';
import {
  expandRecord,
  type SpooledBlock,
  type SpooledLine,
  type SpooledLog,
  sentTime,
} from '../../observe/blocks/spooled-lines.js';
import type { SpoolRecord } from '../../observe/spool/entry.js';
import type { SpooledSample } from '../../observe/stat-collector.js';
import type { CountsRow } from '../../observe/traffic/slot-counts.js';

type LogRecord = NonNullable<LogBatch['records']>[number];
type LogBlock = NonNullable<LogBatch['blocks']>[number];

/**
 * Log lines for sending. `controllerParsers`: their fields aren't sent, because the controller finds them when it needs
 * them. Blocks are only taken apart if it lacks their parser.
 */
export function logBatch(
  spoolId: string,
  spooled: readonly SpoolRecord<SpooledLog>[],
  controllerParsers: readonly string[] = [],
): LogBatch {
  const records: LogRecord[] = [];
  const blocks: LogBlock[] = [];
  for (const record of spooled) {
    const { sequence, payload } = record;
    const isParsedLater = payload.x === undefined || controllerParsers.includes(payload.x);
    if ('text' in payload && isParsedLater) blocks.push(logBlock(sequence, payload));
    else records.push(...expandRecord(record).map((line) => logRecord(line, isParsedLater)));
  }
  return { spoolId, records, blocks };
}

function logBlock(last: number, { v, s, x, f = {}, ...block }: SpooledBlock): LogBlock {
  return {
    firstSequence: last + 1 - lineCount(block),
    service: v,
    source: s,
    parser: x ?? '',
    fields: f,
    text: Buffer.from(block.text, 'base64'),
    textBytes: block.textBytes,
    timesMs: [...block.timesMs],
    lineCounts: [...block.lineCounts],
  };
}

function logRecord({ sequence, payload }: SpoolRecord<SpooledLine>, isParsedLater: boolean): LogRecord {
  const { t, v, s, l, x, f = {} } = payload;
  const record = { sequence, atMs: sentTime(x, l, t), service: v, source: s, line: l, fields: f };
  if (x === undefined) return record;
  return isParsedLater
    ? { ...record, parser: x }
    : { ...record, fields: { ...f, ...parseLine(x, l, t).fields } };
}

/** Samples for sending. `now`: milliseconds since the epoch. */
export function statBatch(
  spoolId: string,
  records: readonly SpoolRecord<SpooledSample>[],
  now: number = Date.now(),
): StatBatch {
  return {
    spoolId,
    sentAtMs: now,
    samples: records.map(({ sequence, payload }) => ({
      sequence,
      atMs: payload.t,
      values: payload.m,
      traffic: (payload.r ?? []).map(({ v, t, c }) => ({
        service: v,
        atMs: t,
        counts: c.map(trafficCounts),
      })),
    })),
  };
}

function trafficCounts(row: CountsRow): TrafficCounts {
  const [by, name, requests, errors, refused, buckets, counts, classes = []] = row;
  return {
    by,
    name,
    requests,
    errors,
    refused,
    buckets: [...buckets],
    bucketCounts: [...counts],
    statusClasses: [...classes],
  };
}
