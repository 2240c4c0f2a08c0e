import type { Sample } from './stat-ring.js';

/** Longest time for which metrics count as repeated, ms. After that, they may just be the same again. */
const longestMs = 600_000;

/**
 * Whether a sample only repeats the host's metrics of the one before. Nodes send such samples for their requests,
 * while somebody is looking or requests fail.
 */
export function isRepeated({ at, values }: Sample, before: Sample | undefined): boolean {
  if (before === undefined || Math.abs(at - before.at) >= longestMs) return false;
  let compared = 0;
  for (const [metric, value] of Object.entries(values)) {
    // These are calculated from the requests.
    if (metric.startsWith('service.')) continue;
    if (before.values[metric] !== value) return false;
    compared += 1;
  }
  return compared > 0;
}
