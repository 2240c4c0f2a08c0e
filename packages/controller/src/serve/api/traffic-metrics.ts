import type { Registry } from 'prom-client';
import { addFamily, type MetricSeries } from '../../base/metrics/metric-kinds.js';
import {
  latencyBounds,
  statusClasses,
  type Totals,
  type TotalsTable,
  type TrafficTotals,
} from '../../observe/telemetry/traffic/traffic-totals.js';

/** Adds the requests to all services and their backends, and the calls between services. */
export function addTrafficMetrics(registry: Registry, totals: Pick<TrafficTotals, 'read'>): void {
  const addCounter = (name: string, help: string, table: TotalsTable): void =>
    addFamily(registry, { name, help, type: 'counter' }, () => totals.read(table).flatMap(statusSeries));
  const addHistogram = (name: string, help: string, table: TotalsTable): void =>
    addFamily(registry, { name, help, type: 'histogram' }, () =>
      totals.read(table).flatMap((group) => histogramSeries(name, group)),
    );
  addCounter('shoal_traffic_requests_total', 'Requests to services, by status class.', 'requests');
  addCounter(
    'shoal_traffic_backend_requests_total',
    "Requests that services passed on to backends, by the status class of the backend's answer.",
    'backendRequests',
  );
  addHistogram('shoal_traffic_request_seconds', 'Duration of requests to services.', 'latencies');
  addHistogram(
    'shoal_traffic_backend_request_seconds',
    'Duration of requests, by the backend that was tried last.',
    'backendLatencies',
  );
  addCounter('shoal_traffic_calls_total', 'HTTP calls through local proxies, by status class.', 'calls');
  addHistogram(
    'shoal_traffic_call_seconds',
    'Duration of HTTP calls through local proxies.',
    'callLatencies',
  );
  addCounter(
    'shoal_traffic_consumer_requests_total',
    'Requests of consumers, by status class.',
    'consumerRequests',
  );
  addHistogram(
    'shoal_traffic_consumer_request_seconds',
    'Duration of the requests of consumers.',
    'consumerLatencies',
  );
  const refusals = "Requests of consumers that were over a limit, or that a route doesn't admit.";
  addFamily(
    registry,
    { name: 'shoal_traffic_consumer_refusals_total', help: refusals, type: 'counter' },
    () =>
      totals
        .read('consumerRequests')
        .map(({ labels, counts }) => ({ labels, value: counts[statusClasses.length] ?? 0 })),
  );
  const help = 'TCP connections through local proxies that have ended, by whether they reached an instance.';
  addFamily(registry, { name: 'shoal_traffic_connections_total', help, type: 'counter' }, () =>
    totals.read('connections').flatMap(resultSeries),
  );
}

/** 5xx starts at 0, because `rate` misses the first increase of a new series. */
function statusSeries({ labels, counts }: Totals): MetricSeries[] {
  const series: MetricSeries[] = [];
  for (const [index, status] of statusClasses.entries()) {
    const value = counts[index] ?? 0;
    if (value > 0 || status === '5xx') series.push({ labels: { ...labels, status }, value });
  }
  return series;
}

/** Agents count a connection that reached no instance as 5xx, and the others as 2xx. */
function resultSeries({ labels, counts }: Totals): MetricSeries[] {
  return Object.entries({ connected: '2xx', failed: '5xx' }).map(([result, status]) => ({
    labels: { ...labels, result },
    value: counts[statusClasses.indexOf(status)] ?? 0,
  }));
}

function histogramSeries(name: string, { labels, counts }: Totals): MetricSeries[] {
  let count = 0;
  const buckets = latencyBounds.map((bound, index) => {
    count += counts[index] ?? 0;
    const le = Number.isFinite(bound) ? bound : '+Inf';
    return { metricName: `${name}_bucket`, labels: { le, ...labels }, value: count };
  });
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value: counts[latencyBounds.length] ?? 0 },
    { metricName: `${name}_count`, labels, value: count },
  ];
}
