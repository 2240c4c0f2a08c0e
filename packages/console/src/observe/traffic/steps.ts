import type { StatSeries, TrafficPoint, TrafficView } from '@shoal/common';
import { type StatusClass, statusShare } from '@shoal/common/words';

type Points = StatSeries['points'];

/** With fewer requests, the latency of a step that has just begun says nothing. */
const fewRequests = 20;

/**
 * The last step has just begun: counted alone, its first requests would look like a sudden drop, and a single
 * error like an outage. So the part that is still missing is taken from the step before.
 */
function blended(
  point: TrafficPoint,
  before: TrafficPoint | undefined,
  { stepMs, until }: Pick<TrafficView, 'stepMs' | 'until'>,
): { readonly requests: number; readonly errors: number } {
  const elapsed = until - point.at;
  if (elapsed >= stepMs || before === undefined) return point;
  const missing = 1 - elapsed / stepMs;
  return {
    requests: point.requests + before.requests * missing,
    errors: point.errors + before.errors * missing,
  };
}

type Steps = Pick<TrafficView, 'stepMs' | 'until'>;

/** Requests per second in each step. */
export function requestRates(points: readonly TrafficPoint[], steps: Steps): Points {
  return points.map((point, index) => {
    const { requests } = blended(point, points[index - 1], steps);
    return [point.at, (requests * 1000) / steps.stepMs];
  });
}

/** Share of errors in each step. It is unknown in steps without requests, which are left out. */
export function errorRates(points: readonly TrafficPoint[], steps: Steps): Points {
  return points.flatMap((point, index) => {
    const { requests, errors } = blended(point, points[index - 1], steps);
    return requests === 0 ? [] : [[point.at, errors / requests] as const];
  });
}

/** Requests per second with this class, in each step where it is known. `unknown`: all requests of the other steps. */
export function statusRates(
  points: readonly TrafficPoint[],
  steps: Steps,
  of: StatusClass | 'unknown',
): Points {
  const lastUnknown = points.findLastIndex((point) => statusShare(point, '2xx') === undefined);
  return requestRates(points, steps).flatMap(([at, rate], index) => {
    const [point, before = point] = [points[index], points[index - 1]];
    // A step that has just begun has the rate of the one before, and its classes too.
    const isNew = steps.until - at < steps.stepMs && (point?.requests ?? 0) < (before?.requests ?? 0) / 2;
    const counted = isNew ? before : point;
    const share = counted && statusShare(counted, of === 'unknown' ? '2xx' : of);
    if (of === 'unknown') return share === undefined ? [[at, rate] as const] : [];
    // A line between idle steps would show the unknown ones in between as 0.
    if (share === null && index < lastUnknown) return [];
    return share === undefined ? [] : [[at, rate * (share ?? 0)] as const];
  });
}

/** A percentile of the latency in each step with requests. */
export function latencies(
  points: readonly TrafficPoint[],
  { stepMs, until }: Steps,
  percentile: 'p50' | 'p95' | 'p99',
): Points {
  return points.flatMap((point, index) => {
    const value = point[percentile];
    const isNew = index > 0 && until - point.at < stepMs && point.requests < fewRequests;
    return value === null || isNew ? [] : [[point.at, value] as const];
  });
}
