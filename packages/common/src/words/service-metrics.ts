import type { LatestSample, StatSeries } from '../api/views/cluster-views.js';
import type { ServiceMember } from '../api/views/traffic-views.js';

/** What agents compute from access logs. It is shown as traffic. */
const fromAccessLog = /^(requests_per_s|refused_per_s|error_rate|latency_p\d+_s)$/;

/** In samples while the controller has lengthened their interval: the most seconds until the next one. */
export const sampleIntervalMetric = 'agent.sample_interval_s';

/** The name in samples of a service's own metric. */
export function serviceMetric(service: string, name: string): string {
  return `service.${service}.${name}`;
}

/** The names of the metrics that a service reports itself, sorted. Those of single backends are left out. */
export function ownMetrics(samples: readonly LatestSample[], service: string): string[] {
  const prefix = serviceMetric(service, '');
  const names = samples
    .flatMap(({ values }) => Object.keys(values))
    .filter((metric) => metric.startsWith(prefix))
    .map((metric) => metric.slice(prefix.length));
  return [...new Set(names)].filter((name) => !name.includes('.') && !fromAccessLog.test(name)).sort();
}

/** Whether a metric only rises, by the convention of Prometheus. */
export function isCounter(name: string): boolean {
  return name.endsWith('_total');
}

/** A counter's rate per second. After a reset, one point is left out. */
export function rates(points: StatSeries['points']): StatSeries['points'] {
  return points.flatMap(([at, value], index) => {
    const before = points[index - 1];
    if (before === undefined || value < before[1] || at <= before[0]) return [];
    return [[at, ((value - before[1]) * 1000) / (at - before[0])] as const];
  });
}

/** `primary`, `replica, 0.2 s behind`; empty if neither is known. */
export function replicationText({
  primary,
  lagMs,
  voter,
}: Pick<ServiceMember, 'primary' | 'lagMs' | 'voter'>): string {
  if (voter) return 'voter';
  if (primary) return 'primary';
  return lagMs === undefined ? '' : `replica, ${Number((lagMs / 1000).toFixed(1))} s behind`;
}
