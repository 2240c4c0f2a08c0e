import { earliestLogTime, type LogBatch, parseLine, type StatBatch, type TrafficCounts } from '@shoal/common';
import type { SpooledLine } from '../../observe/log-collector.js';
import type { SpoolRecord } from '../../observe/spool/entry.js';
import type { SpooledSample } from '../../observe/stat-collector.js';
import type { CountsRow } from '../../observe/traffic/slot-counts.js';

/**
 * Log lines for sending. They are parsed here and not when read, so that the spool stores each line only
 * once. `controllerParsers`: their fields aren't sent, because the controller finds them when it needs them.
 */
export function logBatch(
  spoolId: string,
  records: readonly SpoolRecord<SpooledLine>[],
  controllerParsers: readonly string[] = [],
): LogBatch {
  return {
    spoolId,
    records: records.map(({ sequence, payload }) => {
      const parsed = parseLine(payload.x ?? 'plain', payload.l, payload.t);
      const record = {
        sequence,
        // With 0, the controller uses the time of arrival.
        atMs: parsed.at ?? (payload.t < earliestLogTime ? 0 : payload.t),
        service: payload.v,
        source: payload.s,
        line: payload.l,
        fields: payload.f ?? {},
      };
      if (payload.x !== undefined && controllerParsers.includes(payload.x))
        return { ...record, parser: payload.x };
      return { ...record, fields: { ...payload.f, ...parsed.fields } };
    }),
  };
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
