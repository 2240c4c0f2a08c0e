import type { StatSeries } from '@shoal/common';
import { containerMetric, isCounter, rates, serviceMetric } from '@shoal/common/words';
import { formatBytes, formatLatency, formatNumber, formatRate } from '../../data/lib/format.js';
import type { ChartGroup } from '../charts/chart-groups.js';
import { containerCharts } from '../charts/container-charts.js';

/** The chart of a service's own metric, with a line for each node. A counter is shown as its rate. */
export function metricChart(
  service: string,
  name: string,
  nodes: readonly string[],
  series: readonly StatSeries[],
): ChartGroup {
  const lines = nodes.map((node) => {
    const points = pointsOf(series, node, serviceMetric(service, name));
    return { label: node, points: isCounter(name) ? rates(points) : points };
  });
  // Nodes take their samples at different times, so each line has gaps at the times of the others.
  return { title: name, series: lines, format: formatOf(name), minScale: 1, spanGaps: true };
}

/** The charts of a service's containers, with a line for each node. */
export function serviceContainerCharts(
  service: string,
  nodes: readonly string[],
  series: readonly StatSeries[],
): ChartGroup[] {
  return containerCharts(
    nodes.map((node) => ({
      label: node,
      points: (name) => pointsOf(series, node, containerMetric(service, name)),
    })),
  );
}

function pointsOf(series: readonly StatSeries[], node: string, metric: string): StatSeries['points'] {
  return series.find((one) => one.node === node && one.metric === metric)?.points ?? [];
}

/** Names of Prometheus metrics end with their unit. */
function formatOf(name: string): ChartGroup['format'] {
  if (name.endsWith('_bytes_total')) return (value) => `${formatBytes(value)}/s`;
  if (isCounter(name)) return formatRate;
  if (name.endsWith('_bytes')) return formatBytes;
  return name.endsWith('_seconds') ? formatLatency : formatNumber;
}
