import type { ChartDefinition, StatSeries } from '@shoal/common';
import { containerMetric, isCounter, rates, serviceMetric } from '@shoal/common/words';
import { formatBytes, formatLatency, formatNumber, formatPercent } from '../../data/lib/format.js';
import type { ChartGroup } from '../charts/chart-groups.js';
import { containerCharts } from '../charts/container-charts.js';

const formats = new Map([
  ['bytes', formatBytes],
  ['seconds', formatLatency],
  ['ratio', formatPercent],
]);

/** The chart of a service's own metric, with a line for each node. A counter is shown as its rate. */
export function metricChart(
  service: string,
  { title, metric: name, unit }: ChartDefinition,
  nodes: readonly string[],
  series: readonly StatSeries[],
): ChartGroup {
  const lines = nodes.map((node) => {
    const points = pointsOf(series, node, serviceMetric(service, name));
    return { label: node, points: isCounter(name) ? rates(points) : points };
  });
  // Nodes take their samples at different times, so each line has gaps at the times of the others.
  const format = formats.get(unit) ?? formatNumber;
  const perSecond = isCounter(name) ? '/s' : '';
  // The axis has no room for the name of what is counted.
  const counted = formats.has(unit) || title.toLowerCase().includes(unit) ? '' : ` (${unit}${perSecond})`;
  return {
    title: title + counted,
    series: lines,
    format: (value) => format(value) + perSecond,
    minScale: unit === 'bytes' ? 1000 : 1,
    spanGaps: true,
  };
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

/** A chart of a metric that the blueprint doesn't describe. Names of Prometheus metrics end with their unit. */
export function plainChart(metric: string): ChartDefinition {
  return { title: metric, metric, unit: /_(bytes|seconds|ratio)(_total)?$/.exec(metric)?.[1] ?? '' };
}
