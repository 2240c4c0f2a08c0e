import type { TrafficFigures, TrafficGroup, TrafficPoint, TrafficView } from '@shoal/common';

type Steps = Pick<TrafficView, 'stepMs' | 'until'>;

/** More than 5 % of at least 20 requests have failed. */
export function isFailing({ requests, errorRate }: Pick<TrafficFigures, 'requests' | 'errorRate'>): boolean {
  return requests >= 20 && errorRate !== null && errorRate > 0.05;
}

/** The share of errors in the last minute, if that is high. */
export function failingNow(group: Pick<TrafficGroup, 'points'>, view: Steps): number | undefined {
  const now = lastMinute(group.points, view);
  return now !== undefined && isFailing(now) ? (now.errorRate ?? undefined) : undefined;
}

const minuteMs = 60_000;

/** Requests and share of errors in about the last minute. undefined: the steps are longer than that. */
function lastMinute(
  points: readonly TrafficPoint[],
  { stepMs, until }: Steps,
): Pick<TrafficPoint, 'requests' | 'errorRate'> | undefined {
  if (stepMs > minuteMs) return undefined;
  const recent = points.filter(({ at }) => at + stepMs > until - minuteMs);
  const requests = recent.reduce((sum, point) => sum + point.requests, 0);
  const errors = recent.reduce((sum, point) => sum + point.errors, 0);
  return { requests, errorRate: requests === 0 ? null : errors / requests };
}
