import { latencyText, listed } from '@shoal/common';
import { type NodeAt, nodesByAddress } from '../../../fleet/nodes/nodes-by-address.js';
import type { RecentTraffic } from '../../telemetry/storage.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts, ServiceLatency } from '../facts.js';
import type { AlertSettings } from '../settings.js';
import { backendName, behind } from './backend-nodes.js';

type Limits = Pick<AlertSettings, 'latencyFactor' | 'latencyFloorMs' | 'minRequests'>;

/** Nodes or backends that are slow. */
interface Slow {
  readonly names: readonly string[];
  /** Whether none of the others is faster. */
  readonly isAll: boolean;
}

/** The p95 above which a service with this usual one is slow, in seconds. */
export function latencyLimit(usual: number, { latencyFactor, latencyFloorMs }: Limits): number {
  return Math.max(usual * latencyFactor, latencyFloorMs / 1000);
}

function slowAmong(
  rows: readonly RecentTraffic[],
  limit: number,
  nameOf: (row: RecentTraffic) => string | undefined,
): Slow {
  const measured = rows.flatMap((row) => {
    const name = nameOf(row);
    return name === undefined || row.figures.p95 === null ? [] : [{ name, p95: row.figures.p95 }];
  });
  const names = new Set(measured.filter(({ p95 }) => p95 > limit).map(({ name }) => name));
  return { names: [...names].sort(), isAll: names.size === new Set(measured.map(({ name }) => name)).size };
}

function judgeService(
  { service, p95, usual }: { readonly service: string; readonly p95: number; readonly usual: number },
  limit: number,
  rows: readonly RecentTraffic[],
  nodeAt: NodeAt,
  backendServices: Facts['backendServices'],
): MeasuredCondition {
  const nodes = slowAmong(rows, limit, ({ node, backend }) => (backend === null ? node : undefined));
  const backends = slowAmong(rows, limit, ({ backend }) => backend ?? undefined);
  const isBackend = backends.names.length > 0 && !backends.isAll;
  const names = isBackend
    ? backends.names.map((address) => backendName(address, nodeAt, backendServices))
    : nodes.isAll
      ? []
      : nodes.names;
  const where = names.length === 0 ? '' : ` at ${listed(names, 3)}`;
  return {
    code: 'latency-high',
    subject: { kind: 'service', name: service },
    text: `Service ${service} is slow${where}: latency (p95) ${latencyText(p95)}, usually ${latencyText(usual)}`,
    nodes: nodes.names,
    usual,
    ...behind(backends.names, nodeAt),
  };
}

/**
 * Services whose latency is far above the usual one. `usualOf`: the usual latency when the alert about a
 * service began, in seconds. It still applies, so that a long problem doesn't become usual.
 */
export function slowRequests(
  {
    latencies,
    recentOf,
    nodes,
    backendServices,
  }: Pick<Facts, 'backendServices' | 'latencies' | 'recentOf' | 'nodes'>,
  limits: Limits,
  usualOf: (service: string) => number | undefined,
): readonly MeasuredCondition[] {
  const nodeAt = nodesByAddress(nodes);
  return latencies.flatMap(({ service, requests, p95, usual: measured }: ServiceLatency) => {
    const usual = usualOf(service) ?? measured;
    if (usual === null || p95 === null || requests < limits.minRequests) return [];
    const limit = latencyLimit(usual, limits);
    if (p95 <= limit) return [];
    return [judgeService({ service, p95, usual }, limit, recentOf(service), nodeAt, backendServices)];
  });
}
