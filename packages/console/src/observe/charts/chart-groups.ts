import type { StatSeries } from '@shoal/common';
import { containerMetric, containerServices, rates, serviceMetric } from '@shoal/common/words';
import {
  formatBytes,
  formatLatency,
  formatNumber,
  formatPercent,
  formatRate,
} from '../../data/lib/format.js';
import { containerCharts } from './container-charts.js';

/** One line of a chart. */
export interface ChartSeries {
  readonly label: string;
  readonly points: StatSeries['points'];
  /** Number of its color. Default: its position. */
  readonly color?: number;
}

/** The metrics in one chart, with a common scale. */
export interface ChartGroup {
  readonly title: string;
  readonly series: readonly ChartSeries[];
  readonly format: (value: number) => string;
  /** The scale ends at this value or higher. */
  readonly minScale: number;
  /** Connects points that have others without a value between them. */
  readonly spanGaps?: boolean;
  /** Lines have a gap at each of these times for which they have no point. Default: only at the times of other lines. */
  readonly times?: readonly number[];
  /** With more lines, their last values have no room above the chart. Default: 3. */
  readonly mostValues?: number;
}

interface Rule {
  readonly title: string;
  /** Labels by metric name, in display order. */
  readonly metrics: Readonly<Record<string, string>>;
  readonly format: (value: number) => string;
  readonly minScale: number;
  /** The metric with the total, which is the end of the scale. */
  readonly total?: string;
}

const hostRules: readonly Rule[] = [
  { title: 'CPU', metrics: { 'cpu.used': 'used' }, format: formatPercent, minScale: 0.2 },
  {
    title: 'Memory',
    metrics: { 'memory.used_bytes': 'used' },
    format: formatBytes,
    minScale: 1,
    total: 'memory.total_bytes',
  },
  {
    title: 'Network',
    metrics: { 'net.rx_bytes_per_s': 'received', 'net.tx_bytes_per_s': 'sent' },
    format: (value) => `${formatBytes(value)}/s`,
    minScale: 1000,
  },
  { title: 'Load', metrics: { 'load.1m': '1 min', 'load.5m': '5 min' }, format: formatNumber, minScale: 0.5 },
];

/** A service's request counter: `service.<service>.requests_total`, or a Prometheus name with this ending. */
const requestCounter = /^service\.(.+)\.\w*requests_total$/;

/** Requests per second, from a service's access log. */
const trafficRate = /^service\.(.+)\.requests_per_s$/;

/** Services without samples for longer were removed. */
const recentMs = 2 * 60_000;

/**
 * The charts of a node: the traffic of each service, then those of the host with samples, then containers, then removed
 * services.
 */
export function chartGroups(series: readonly StatSeries[]): readonly ChartGroup[] {
  const byMetric = new Map(series.map((one) => [one.metric, one.points]));
  const groups = hostRules.flatMap((rule) => {
    const found = Object.entries(rule.metrics).flatMap(([metric, label]) => {
      const points = byMetric.get(metric);
      return points === undefined ? [] : [{ label, points }];
    });
    const total = rule.total === undefined ? undefined : byMetric.get(rule.total)?.at(-1)?.[1];
    const minScale = total ?? rule.minScale;
    return found.length === 0 ? [] : [{ title: rule.title, series: found, format: rule.format, minScale }];
  });
  const services = [
    ...new Set([...byMetric.keys()].flatMap((metric) => trafficRate.exec(metric)?.[1] ?? [])),
  ];
  const lastAt = (service: string) =>
    byMetric.get(serviceMetric(service, 'requests_per_s'))?.at(-1)?.[0] ?? 0;
  const newest = Math.max(...services.map(lastAt));
  const isRunning = (service: string) => newest - lastAt(service) < recentMs;
  const traffic = (some: readonly string[]) => some.flatMap((service) => trafficGroups(service, byMetric));
  return [
    ...traffic(services.filter(isRunning)),
    ...requestGroups(series, new Set(services)),
    ...groups,
    ...containerServices(byMetric.keys()).flatMap((service) =>
      containerCharts(
        [{ label: service, points: (name) => byMetric.get(containerMetric(service, name)) ?? [] }],
        `, ${service}`,
      ),
    ),
    ...traffic(services.filter((service) => !isRunning(service))),
  ];
}

/** A service's traffic, from its access log: requests, error rate and latency. */
function trafficGroups(
  service: string,
  byMetric: ReadonlyMap<string, StatSeries['points']>,
): readonly ChartGroup[] {
  const lines = (names: Readonly<Record<string, string>>) =>
    Object.entries(names).flatMap(([name, label]) => {
      const points = byMetric.get(serviceMetric(service, name));
      return points === undefined ? [] : [{ label, points }];
    });
  const groups = [
    {
      title: `Requests, ${service}`,
      series: lines({ requests_per_s: 'requests' }),
      format: formatRate,
      minScale: 1,
    },
    {
      title: `Errors, ${service}`,
      series: lines({ error_rate: 'errors' }),
      format: formatPercent,
      minScale: 0.05,
    },
    {
      title: `Latency, ${service}`,
      series: lines({ latency_p50_s: 'p50', latency_p95_s: 'p95' }),
      format: formatLatency,
      minScale: 0.01,
    },
  ];
  return groups.filter((group) => group.series.length > 0);
}

/** Requests from the counters of services that have no traffic metrics from their access log. */
function requestGroups(
  series: readonly StatSeries[],
  withTraffic: ReadonlySet<string>,
): readonly ChartGroup[] {
  return series.flatMap(({ metric, points }) => {
    const service = requestCounter.exec(metric)?.[1];
    if (service === undefined || withTraffic.has(service)) return [];
    return [
      {
        title: `Requests, ${service}`,
        series: [{ label: 'requests', points: rates(points) }],
        format: formatRate,
        minScale: 1,
      },
    ];
  });
}
