import type { HistogramQuery, LogHistogram, LogQuery } from '../storage.js';
import { type Steps, stepCount, stepFor } from '../traffic/steps.js';
import { createLineFilter } from './line-filter.js';
import { ask, questionTo, type ScanDeps, scan, segmentsOf } from './scan.js';

/** A histogram's query without defaults, so that all controllers count in the same steps. */
export interface CountQuery extends LogQuery {
  readonly since: number;
  readonly until: number;
  readonly steps: Steps;
}

const hourMs = 3_600_000;
/** Shorter than the steps of traffic, ms. */
const shortSteps = [1000, 2000, 5000];

/** `now`: ms since the epoch. */
export function countQuery({ points = 60, ...query }: HistogramQuery, now: number): CountQuery {
  const { until = Math.max(now, query.since ?? 0), since = Math.max(0, until - hourMs) } = query;
  // One more step is needed if the range doesn't begin with one.
  const stepMs =
    shortSteps.find((ms) => ms * (points - 1) >= until - since) ?? stepFor(until - since, points - 1);
  const startOf = (at: number): number => Math.floor(at / stepMs) * stepMs;
  return { ...query, since, until, steps: { since: startOf(since), until: startOf(until) + stepMs, stepMs } };
}

/** Counts the matching lines, from the newest segment on. */
export async function countLines(deps: ScanDeps, { steps, ...query }: CountQuery): Promise<LogHistogram> {
  // An invalid query is refused even if there are no lines.
  createLineFilter(query);
  const segments = segmentsOf(deps, query)
    .filter(({ segment }) => segment.max >= query.since && segment.min <= query.until)
    .sort((a, b) => b.segment.max - a.segment.max);
  let sum = mergeHistograms(steps, []);
  const uncounted = await scan(
    deps,
    segments,
    () => true,
    async (segment) => {
      const { counts } = await ask(deps, 'count', { ...questionTo(segment, query), steps }, segments.length);
      sum = mergeHistograms(steps, [sum, { counts, truncated: false }]);
    },
  );
  return { ...sum, truncated: uncounted !== undefined };
}

/** Adds up counts in the same steps. */
export function mergeHistograms(
  steps: Steps,
  parts: readonly Pick<LogHistogram, 'counts' | 'truncated'>[],
): LogHistogram {
  const counts = Array.from({ length: stepCount(steps) }, (_, step) =>
    parts.reduce((sum, part) => sum + (part.counts[step] ?? 0), 0),
  );
  return {
    since: steps.since,
    stepMs: steps.stepMs,
    counts,
    truncated: parts.some(({ truncated }) => truncated),
  };
}
