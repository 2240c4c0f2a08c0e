import { createNotice, type NodeView, type Notice, type StatSeries } from '@shoal/common';
import type { StatStorage } from '../telemetry/storage.js';

/** Refusals are reported for this long, ms. */
const windowMs = 300_000;

/** Resolution of the query: nodes can send one sample per second. */
const maxPoints = windowMs / 1000;

const refusedMetric = /^(service\.(.+))\.refused_per_s$/;

/** Requests per second that a node's service refused because of its lease's limit, while it did. */
export interface RefusedRequests {
  readonly node: string;
  readonly service: string;
  readonly refused: number;
  /** All requests, including the refused ones. */
  readonly requests: number;
}

/**
 * Requests refused because of the lease's limit in the last five minutes, by node and service. `now`: ms
 * since the epoch.
 */
export async function refusedRequests(
  stats: Pick<StatStorage, 'latest' | 'query'>,
  now: number,
): Promise<readonly RefusedRequests[]> {
  const since = now - windowMs;
  const fresh = stats.latest().filter(({ at }) => at >= since);
  const refused = new Set(fresh.flatMap(({ values }) => Object.keys(values).filter(isRefusedMetric)));
  if (refused.size === 0) return [];
  const metrics = [...refused].flatMap((metric) => [metric, requestsMetric(metric)]);
  return refusalsOf(await stats.query({ metrics, since, until: now, points: maxPoints }));
}

/**
 * Averages only the samples with refusals, because a short peak would disappear in the average of the whole
 * window.
 */
function refusalsOf(series: readonly StatSeries[]): readonly RefusedRequests[] {
  const pointsOf = new Map(series.map(({ node, metric, points }) => [`${node} ${metric}`, points]));
  return series.flatMap(({ node, metric, points }) => {
    const service = refusedMetric.exec(metric)?.[2];
    const some = points.filter(([, value]) => value > 0);
    if (service === undefined || some.length === 0) return [];
    const times = new Set(some.map(([at]) => at));
    const all = (pointsOf.get(`${node} ${requestsMetric(metric)}`) ?? []).filter(([at]) => times.has(at));
    return [{ node, service, refused: mean(some), requests: mean(all) }];
  });
}

/** Notices about refused requests on these nodes. */
export function refusedNotices(
  refusals: readonly RefusedRequests[],
  nodes: readonly Pick<NodeView, 'name'>[],
): readonly Notice[] {
  const names = new Set(nodes.map(({ name }) => name));
  return refusals
    .filter(({ node }) => names.has(node))
    .map(({ node, service, refused, requests }) =>
      createNotice({
        code: 'requests-refused',
        subject: { kind: 'service', name: service },
        text: `Node ${node}: ${service} refused ${rate(refused)} of ${rate(requests)} requests/s in the last 5 min, because of the limit of its lease`,
      }),
    );
}

function isRefusedMetric(metric: string): boolean {
  return refusedMetric.test(metric);
}

function requestsMetric(metric: string): string {
  return metric.replace(refusedMetric, '$1.requests_per_s');
}

function mean(points: StatSeries['points']): number {
  return points.reduce((sum, [, value]) => sum + value, 0) / Math.max(1, points.length);
}

function rate(perSecond: number): string {
  return perSecond >= 10 ? String(Math.round(perSecond)) : String(Number(perSecond.toPrecision(2)));
}
