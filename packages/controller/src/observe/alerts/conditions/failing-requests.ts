import { listed } from '@shoal/common';
import { type NodeAt, nodesByAddress } from '../../../fleet/nodes/nodes-by-address.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import { percent } from '../percent.js';
import type { AlertSettings } from '../settings.js';
import { backendName, behind } from './backend-nodes.js';
import {
  addCounts,
  byService,
  countBy,
  failingCount,
  failingLinks,
  type RequestCount,
  type RequestCounts,
} from './request-counts.js';

type Limits = Pick<AlertSettings, 'errorRate' | 'minRequests'>;

/** Nodes or backends that fail too many requests. */
interface Failing {
  readonly names: readonly string[];
  readonly count: RequestCount;
  /** Their errors in the longest period. */
  readonly errors: number;
  /** Whether none of the others works better. */
  readonly isAll: boolean;
}

function errorsOf(counts: RequestCounts): number {
  return counts.at(-1)?.errors ?? 0;
}

function failingAmong(servers: ReadonlyMap<string, RequestCounts>, limits: Limits): Failing | undefined {
  const failing = [...servers].flatMap(([name, counts]) => {
    const count = failingCount(counts, limits);
    return count === undefined ? [] : [{ name, count, errors: errorsOf(counts) }];
  });
  const [count] = addCounts(failing.map((one) => [one.count]));
  // `other` stands for all backends without a place in the limited list of names.
  if (count === undefined || failing.some(({ name }) => name === 'other')) return undefined;
  return {
    names: failing.map(({ name }) => name).sort(),
    count,
    errors: failing.reduce((sum, { errors }) => sum + errors, 0),
    isAll: failing.length === servers.size,
  };
}

function judgeService(
  service: string,
  { traffic, links }: Required<Pick<Facts, 'traffic' | 'links'>>,
  limits: Limits,
  { isActive, nodeAt }: { readonly isActive: boolean; readonly nodeAt: NodeAt },
  backendServices: Facts['backendServices'],
): MeasuredCondition[] {
  const nodes = countBy(traffic, ({ node, backend }) => (backend === null ? node : undefined));
  const all = addCounts(nodes.values());
  // Fewer requests are enough to continue: clients and load balancers avoid a service that fails.
  const minRequests = isActive ? Math.ceil(limits.minRequests / 4) : limits.minRequests;
  const total = failingCount(all, { ...limits, minRequests });
  const node = failingAmong(nodes, limits);
  const backend = failingAmong(
    countBy(traffic, (row) => row.backend ?? undefined),
    limits,
  );
  const explains = (cause: Failing | undefined): cause is Failing =>
    cause?.isAll === false && (total === undefined || cause.errors * 2 >= errorsOf(all));
  const condition = (count: RequestCount, where: string, names: readonly string[]): MeasuredCondition => ({
    code: 'errors-high',
    subject: { kind: 'service', name: service },
    text: `Service ${service}: ${percent(count.errors / count.requests)} of requests${where}`,
    nodes: names,
    errorShare: count.errors / count.requests,
  });
  const everywhere = [...countBy(traffic, (row) => row.node).keys()].sort();
  const [link] = failingLinks(links, { ...limits, minRequests });
  if (explains(backend) && (!explains(node) || backend.errors >= node.errors)) {
    const names = backend.names.map((address) => backendName(address, nodeAt, backendServices));
    const where = ` to ${names.length === 1 ? 'backend' : 'backends'} ${listed(names, 3)} fail`;
    return [{ ...condition(backend.count, where, everywhere), ...behind(backend.names, nodeAt) }];
  }
  if (explains(node)) {
    const where = ` fail on ${node.names.length === 1 ? 'node' : 'nodes'} ${listed(node.names, 3)}`;
    return [condition(node.count, where, node.names)];
  }
  if (link !== undefined && link.count.errors * 2 >= (total?.errors ?? 0)) {
    const { count, by, service: called, nodes: names } = link;
    const text = `Service ${service}: ${percent(count.errors / count.requests)} of ${by}s to ${called} fail`;
    return [{ ...condition(count, '', names), text, ...behind(backend?.names ?? [], nodeAt) }];
  }
  if (total === undefined) return [];
  const where = ` fail${everywhere.length === 1 ? ` on node ${everywhere[0]}` : ''}`;
  return [{ ...condition(total, where, everywhere), ...behind(backend?.names ?? [], nodeAt) }];
}

/**
 * Services that fail too many requests, on all nodes, some nodes, at some of their backends, or on a link: the
 * narrowest cause that explains most of the errors is named. `isActive`: whether there is an alert about the service.
 */
export function failingRequests(
  {
    traffic,
    links = [],
    nodes,
    backendServices,
  }: Pick<Facts, 'backendServices' | 'links' | 'traffic' | 'nodes'>,
  limits: Limits,
  isActive: (service: string) => boolean,
): readonly MeasuredCondition[] {
  const nodeAt = nodesByAddress(nodes);
  const [requests, calls] = [byService(traffic), byService(links)];
  return [...new Set([...requests.keys(), ...calls.keys()])].sort().flatMap((service) => {
    const own = { traffic: requests.get(service) ?? [], links: calls.get(service) ?? [] };
    return judgeService(service, own, limits, { isActive: isActive(service), nodeAt }, backendServices);
  });
}
