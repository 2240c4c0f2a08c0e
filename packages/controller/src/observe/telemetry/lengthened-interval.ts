import { sampleIntervalMetric } from '@shoal/common';

/** One node with a wrong value must not hold back the figures of all. */
const longestMs = 60_000;

/** The most time until a node's next sample, if it has lengthened its interval; otherwise 0. In ms. */
export function lengthenedIntervalMs(values: Readonly<Record<string, number>>): number {
  const ms = (values[sampleIntervalMetric] ?? 0) * 1000;
  return ms > 0 ? Math.min(ms, longestMs) : 0;
}
