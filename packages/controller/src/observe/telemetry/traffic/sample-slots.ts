import type { StatSample__Output } from '@shoal/common';
import { latencyText } from './latency-sum.js';
import type { CountRow, Dimension, PeriodRows } from './period-counts.js';
import { slotMs } from './recent-slots.js';

/** Divisions that nodes send. */
const divisions: readonly Dimension[] = [
  'all',
  'route',
  'backend',
  'client',
  'consumer',
  'call',
  'connection',
];
/** Longest name that is stored, characters. */
export const longestName: number = 200;

/**
 * The requests of a sample. Times in the future count as now, requests older than `ageMs` are dropped, and so are
 * divisions that this version doesn't know.
 */
export function slotsOf(traffic: StatSample__Output['traffic'], now: number, ageMs: number): PeriodRows[] {
  const present = slotAt(now);
  return traffic.flatMap(({ service, atMs, counts }) => {
    const at = Math.min(slotAt(atMs), present);
    const rows = counts.flatMap((count) => rowOf(service, count));
    return at < now - ageMs || rows.length === 0 ? [] : [[at, rows] as const];
  });
}

function slotAt(ms: number): number {
  return Math.floor(ms / slotMs) * slotMs;
}

/** The requests of one group, as a node sent them. */
export type SentCounts = StatSample__Output['traffic'][number]['counts'][number];

/** Requests with 1xx to 5xx, then those of unknown class. They add up to `requests`, whatever the node sent. */
export function statusCounts({ requests, errors, statusClasses }: SentCounts): number[] {
  let left = requests;
  const take = (wanted = 0): number => {
    const taken = Math.min(wanted, left);
    left -= taken;
    return taken;
  };
  const failed = take(errors);
  return [...[0, 1, 2, 3].map((index) => take(statusClasses[index])), failed, left];
}

function rowOf(service: string, counts: SentCounts): CountRow[] {
  const { requests, errors, refused } = counts;
  const by = divisions.find((division) => division === counts.by);
  if (by === undefined || requests === 0) return [];
  const name = by === 'all' ? '' : counts.name.slice(0, longestName);
  const [informational = 0, successful = 0, redirects = 0, clientErrors = 0] = statusCounts(counts);
  const latencies = latencyText(counts, [informational + successful, redirects, clientErrors]);
  return [[service.slice(0, longestName), by, name, requests, errors, refused, latencies]];
}
