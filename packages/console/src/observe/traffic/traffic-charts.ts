import type { StatSeries, TrafficGroup, TrafficView } from '@shoal/common';
import { statusClasses } from '@shoal/common/words';
import { formatLatency, formatPercent, formatRate } from '../../data/lib/format.js';
import { visibleText } from '../../data/lib/names.js';
import type { ChartGroup } from '../charts/chart-groups.js';
import type { LineColors } from './line-colors.js';
import { errorRates, latencies, requestRates, statusRates } from './steps.js';

const requests = { title: 'Requests', format: formatRate, minScale: 1 };
const errors = { title: 'Errors', format: formatPercent, minScale: 0.05 };
const latency = { format: formatLatency, minScale: 0.01, spanGaps: true };

/** Requests, status classes, errors and the latency's percentiles of one group. */
export function chartsOfGroup({ points }: TrafficGroup, view: TrafficView): readonly ChartGroup[] {
  const percentiles = ['p50', 'p95', 'p99'] as const;
  const statuses = [...statusClasses, 'unknown' as const]
    .map((label) => ({ label, points: statusRates(points, view, label) }))
    .filter((line) => line.label !== 'unknown' || line.points.length > 0);
  return [
    { ...requests, series: [{ label: 'requests', points: requestRates(points, view) }] },
    { ...requests, title: 'Status', series: statuses, mostValues: statuses.length },
    {
      ...errors,
      times: points.map(({ at }) => at),
      series: [{ label: 'errors', points: errorRates(points, view) }],
    },
    {
      ...latency,
      title: 'Latency',
      series: percentiles.map((label) => ({ label, points: latencies(points, view, label) })),
    },
  ];
}

/** Requests, 4xx, errors and latency with a line for each group in `colors`. */
export function chartsOfGroups(view: TrafficView, colors: LineColors): readonly ChartGroup[] {
  const series = (points: (group: TrafficGroup) => StatSeries['points']) =>
    view.groups.flatMap((group) => {
      const color = colors.get(group.name);
      return color === undefined ? [] : [{ label: labelOf(group), points: points(group), color }];
    });
  return [
    { ...requests, series: series(({ points }) => requestRates(points, view)) },
    { ...requests, title: '4xx', series: series(({ points }) => statusRates(points, view, '4xx')) },
    {
      ...errors,
      times: view.groups[0]?.points.map(({ at }) => at) ?? [],
      series: series(({ points }) => errorRates(points, view)),
    },
    { ...latency, title: 'Latency, p95', series: series(({ points }) => latencies(points, view, 'p95')) },
  ];
}

function labelOf({ name, caller, service, node }: TrafficGroup): string {
  if (service === undefined) return visibleText(name);
  return caller === undefined ? `${service} on ${node}` : `${caller} → ${service}`;
}

/** Of these charts, those that apply to TCP connections, which have no status and no latency. */
export function connectionCharts(charts: readonly ChartGroup[]): readonly ChartGroup[] {
  return charts.flatMap((chart) => {
    if (chart.title === requests.title) return { ...chart, title: 'Connections' };
    return chart.title === errors.title ? chart : [];
  });
}
