import {
  endpointsByLayer,
  getOrAdd,
  type StatSeries,
  serviceMetric,
  type TrafficFigures,
} from '@shoal/common';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import { noRequests } from '../status/service-backends.js';
import type { Vertex } from './graph.js';
import type { Snapshot } from './snapshot.js';
import { serverIn, type Wiring } from './wiring.js';

/** The calls of a gateway to an outside server, in the last minute. */
export interface GatewayLink {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly figures: TrafficFigures;
}

/** KrakenD's log names no backend, but its own counters do, by URL pattern. */
export async function gatewayTraffic(
  { graph, samples, now }: Snapshot,
  stats: Pick<StatStorage, 'query'>,
): Promise<GatewayLink[]> {
  const links = [...graph.services.values()].flatMap((from) =>
    [...patternsByServer(from.wiring)].flatMap(([address, patterns]) => {
      const to = graph.vertices.get(`external:${address}`);
      const prefix = serviceMetric(from.name, 'backend.');
      const isOwn = (name: string) =>
        name.startsWith(prefix) && patterns.has(plain(name.slice(prefix.length).replace(/\.\w+_total$/, '')));
      const metrics = new Set(samples.flatMap(({ values }) => Object.keys(values).filter(isOwn)));
      // Agents report a limited number of patterns, each with two counters.
      return to && metrics.size >= 2 * patterns.size ? { from, to, metrics } : [];
    }),
  );
  if (links.length === 0) return [];
  const series = await stats.query({
    metrics: links.flatMap(({ metrics }) => [...metrics]),
    since: now - 60_000,
  });
  return links.flatMap(({ from, to, metrics }) => {
    const own = series.filter(({ metric, points }) => metrics.has(metric) && points.length > 1);
    return own.length === 0 ? [] : { from, to, figures: figuresOf(own) };
  });
}

/** Only servers that share no URL pattern with another one. */
function patternsByServer({ blueprint, spec }: Wiring): Map<string, Set<string>> {
  const servers = new Map<string, Set<string | undefined>>();
  for (const { pattern, hosts } of endpointsByLayer(blueprint, spec)
    .flat()
    .flatMap(({ backends }) => backends))
    for (const host of hosts) getOrAdd(servers, plain(pattern), () => new Set()).add(serverIn(host).address);
  const patterns = new Map<string, Set<string>>();
  for (const [pattern, addresses] of servers)
    for (const address of addresses) getOrAdd(patterns, address ?? '', () => new Set()).add(pattern);
  return new Map([...patterns].filter(([, all]) => [...all].every((one) => servers.get(one)?.size === 1)));
}

/** KrakenD reports `{id}` as `{{.Id}}`. */
function plain(pattern: string): string {
  return pattern.replace(/\{+[^{}]*\}+/g, '{}');
}

function figuresOf(series: readonly StatSeries[]): TrafficFigures {
  let [requests, errors, perSecond] = [0, 0, 0];
  for (const { metric, points } of series) {
    let increase = 0;
    for (const [index, [, value]] of points.slice(1).entries()) {
      const before = points[index]?.[1] ?? 0;
      // A restart sets the counter to zero.
      increase += Math.round(value < before ? value : value - before);
    }
    if (metric.endsWith('.errors_total')) errors += increase;
    else {
      requests += increase;
      perSecond += increase / (((points.at(-1)?.[0] ?? 0) - (points[0]?.[0] ?? 0)) / 1000);
    }
  }
  return { ...noRequests, requests, errors, perSecond, errorRate: requests > 0 ? errors / requests : null };
}
