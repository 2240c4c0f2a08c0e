import {
  containerPrefix,
  isCounter,
  type LatestSample,
  ownMetrics,
  rates,
  type StatSeries,
  serviceMetric,
} from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago } from '../../terminal/output/text.js';
import { containerStatsText } from './container-stats.js';

/** A metric of a service or its container on one node. */
export interface ServiceStat {
  readonly metric: string;
  readonly node: string;
  /** Time of the newest sample, in ms since the epoch. */
  readonly at: number;
  readonly value: number;
  /** Only for counters: the mean of the last minute; null without two samples. */
  readonly perSecond?: number | null;
}

const minuteMs = 60_000;
/** Covers two samples also with a long `stats.interval`. */
const readMs = 10 * minuteMs;

/**
 * The newest values of a service's own metrics and those of its containers, by metric and node.
 * @throws ShoalError `not_found` for an unknown service or node
 */
export async function readServiceStats(
  client: Pick<ControllerClient, 'call'>,
  service: string,
  filter: { readonly node?: string },
): Promise<ServiceStat[]> {
  await client.call('service.get', { name: service });
  const { nodes } = await client.call('stat.latest', filter);
  const stats: ServiceStat[] = [];
  for (const sample of nodes) stats.push(...(await statsOf(client, service, sample)));
  return stats.sort((a, b) => a.metric.localeCompare(b.metric, 'en'));
}

async function statsOf(
  client: Pick<ControllerClient, 'call'>,
  service: string,
  sample: LatestSample,
): Promise<ServiceStat[]> {
  const { node, at, values } = sample;
  const ofContainer = Object.keys(values)
    .filter((id) => id.startsWith(serviceMetric(service, containerPrefix)))
    .map((id) => id.slice(serviceMetric(service, '').length));
  const names = [...ownMetrics([sample], service), ...ofContainer];
  const { series } = names.some(isCounter)
    ? await client.call('stat.query', { node, since: at - readMs, until: at, points: 60 })
    : { series: [] };
  return names.map((metric) => {
    const id = serviceMetric(service, metric);
    const points = series.find((one) => one.metric === id)?.points ?? [];
    return {
      metric,
      node,
      at,
      value: values[id] ?? 0,
      ...(isCounter(metric) && { perSecond: lastRate(points) }),
    };
  });
}

function lastRate(points: StatSeries['points']): number | null {
  const all = rates(points);
  const recent = all.filter(([at]) => at > (all.at(-1)?.[0] ?? 0) - minuteMs);
  return recent.length === 0 ? null : recent.reduce((sum, [, rate]) => sum + rate, 0) / recent.length;
}

/** A table of the containers, and one of the service's own metrics. */
export function serviceStatsText(stats: readonly ServiceStat[]): string {
  if (stats.length === 0)
    return 'This service has reported no metrics. They come from `metrics` in its blueprint.\n';
  const ofContainers = stats.filter(({ metric }) => metric.startsWith(containerPrefix));
  const own = stats.filter(({ metric }) => !metric.startsWith(containerPrefix));
  return [
    ...(ofContainers.length === 0 ? [] : [containerStatsText(ofContainers)]),
    ...(own.length === 0 ? [] : [ownStatsText(own)]),
  ].join('\n');
}

function ownStatsText(stats: readonly ServiceStat[]): string {
  const rate = ({ perSecond }: ServiceStat): string =>
    perSecond === undefined ? '' : perSecond === null ? '-' : `${Number(perSecond.toFixed(2))}/s`;
  return formatTable(stats, [
    { heading: 'METRIC', cell: ({ metric }) => metric },
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'VALUE', cell: ({ value }) => String(Number(value.toFixed(4))), right: true },
    { heading: 'RATE', cell: rate, right: true },
    { heading: 'SAMPLED', cell: ({ at }) => ago(at) },
  ]);
}
