import type { ContainerMetric, StatSeries } from '@shoal/common';
import { formatBytes, formatNumber, formatPercent } from '../../data/lib/format.js';
import type { ChartGroup } from './chart-groups.js';

type Points = StatSeries['points'];

/** One container's line in each chart. */
export interface ContainerLine {
  readonly label: string;
  readonly points: (metric: ContainerMetric) => Points;
}

interface Rule {
  readonly title: string;
  readonly metric: ContainerMetric;
  readonly limit?: ContainerMetric;
  readonly format: (value: number) => string;
  readonly minScale: number;
  /** Shows how much the counter has risen in the time range. */
  readonly isCounter?: boolean;
  /** The chart only appears if this has happened. */
  readonly isProblem?: boolean;
}

const rules: readonly Rule[] = [
  { title: 'CPU cores', metric: 'cpu_cores', limit: 'cpu_limit_cores', format: formatNumber, minScale: 0.1 },
  {
    title: 'Memory',
    metric: 'memory_bytes',
    limit: 'memory_limit_bytes',
    format: formatBytes,
    minScale: 1e6,
  },
  { title: 'Processes', metric: 'processes', limit: 'processes_limit', format: formatNumber, minScale: 10 },
  { title: 'CPU throttling', metric: 'cpu_throttled', format: formatPercent, minScale: 0.2, isProblem: true },
  {
    title: 'Out-of-memory kills',
    metric: 'oom_kills_total',
    format: formatNumber,
    minScale: 3,
    isCounter: true,
    isProblem: true,
  },
];

/** The metrics that the charts need. */
export const chartedContainerMetrics: readonly ContainerMetric[] = rules.flatMap(({ metric, limit }) =>
  limit === undefined ? [metric] : [metric, limit],
);

/** The charts of containers. `suffix` follows the name of each. */
export function containerCharts(lines: readonly ContainerLine[], suffix = ''): ChartGroup[] {
  return rules.flatMap((rule) => {
    const { metric, format, minScale } = rule;
    const series = lines.map(({ label, points }) => ({
      label,
      points: rule.isCounter ? risen(points(metric)) : points(metric),
    }));
    const isShown = series.some(({ points }) => points.some(([, value]) => value > 0 || !rule.isProblem));
    const title = `${rule.title}${suffix}${limitText(rule, lines)}`;
    return isShown ? [{ title, series, format, minScale, spanGaps: lines.length > 1 }] : [];
  });
}

/** The current limit, if all containers have the same. */
function limitText({ metric, limit, format }: Rule, lines: readonly ContainerLine[]): string {
  if (limit === undefined) return '';
  const limits = lines.flatMap(({ points }) => {
    const [usedAt] = points(metric).at(-1) ?? [];
    const [at = 0, value = 0] = points(limit).at(-1) ?? [];
    return usedAt === undefined ? [] : [at >= usedAt ? ` (limit ${format(value)})` : ''];
  });
  return new Set(limits).size === 1 ? (limits[0] ?? '') : '';
}

/** The counter begins again at 0 when the agent restarts. */
function risen(points: Points): Points {
  let sum = 0;
  return points.map(([at, value], index) => {
    sum += Math.max(0, value - (points[index - 1]?.[1] ?? value));
    return [at, sum];
  });
}
