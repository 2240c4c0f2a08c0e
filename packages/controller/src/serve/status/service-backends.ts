import {
  type BackendView,
  type BlueprintSet,
  callsAmong,
  type Edge,
  firstOfEach,
  type NodeView,
  type ServiceMember,
  type ServiceSpec,
  type Spec,
  serviceGraph,
  type TrafficFigures,
} from '@shoal/common';
import { nodesByAddress } from '../../fleet/nodes/nodes-by-address.js';
import type { Balancing } from '../../observe/alerts/conditions/silent-logs.js';
import { type ServerMetric, serverMetric } from '../../observe/telemetry/server-metric.js';
import type { RecentTraffic, StatStorage } from '../../observe/telemetry/storage.js';
import { memberState } from './service-members.js';

/** A service that a load balancer sends requests to, according to its parameters. */
interface Target {
  readonly service: string;
  /** Undefined: not known. */
  readonly port: number | undefined;
}

/** A backend, with the services of the spec that are behind its address. */
export type FoundBackend = Required<Omit<BackendView, 'isFailing'>>;

export interface BackendSources {
  readonly spec: Pick<Spec, 'services'>;
  readonly blueprints: BlueprintSet;
  readonly nodes: readonly NodeView[];
  /** From access logs. */
  readonly traffic: readonly RecentTraffic[];
  /** The last seconds of `traffic`. Default: none. */
  readonly latest?: readonly RecentTraffic[];
  /** Current metrics, with the servers that a load balancer checks. */
  readonly metrics: ReturnType<StatStorage['latest']>;
}

/** Figures without requests. */
export const noRequests: TrafficFigures = {
  requests: 0,
  perSecond: 0,
  errors: 0,
  errorRate: null,
  refused: 0,
  p50: null,
  p95: null,
  p99: null,
};

type ServerValues = Partial<Record<ServerMetric['what'], number>>;

/** All servers behind the cluster's services, as these see them. */
export function backendsOf(sources: BackendSources): FoundBackend[] {
  const { spec, blueprints, nodes, traffic, latest = [], metrics } = sources;
  const found = new Map<string, { balancer: string; node: string; address: string }>();
  const figures = new Map<string, TrafficFigures>();
  const values = new Map<string, ServerValues>();
  const keyOf = (node: string, balancer: string, address: string): string => {
    const key = JSON.stringify([node, balancer, address]);
    found.set(key, { balancer, node, address });
    return key;
  };
  for (const { node, service, backend, figures: of } of traffic)
    if (backend !== null && backend !== 'other') figures.set(keyOf(node, service, backend), of);
  const answers = new Map(figures);
  for (const { node, service, backend, figures: of } of latest)
    if (of.requests > 0) answers.set(JSON.stringify([node, service, backend]), of);
  for (const { node, values: all } of metrics) {
    for (const [metric, value] of Object.entries(all)) {
      const server = serverMetric(metric);
      if (server === undefined) continue;
      const key = keyOf(node, server.service, server.address);
      values.set(key, { ...values.get(key), [server.what]: value });
    }
  }
  const nodeAt = nodesByAddress(nodes);
  const views = new Map(nodes.map((view) => [view.name, view]));
  const graph = serviceGraph({ spec, blueprints });
  const targets = new Map(
    Object.entries(spec.services).map(([name, service]) => [
      name,
      [...targetsOf(service, graph.from(name, 'backend')), ...callsAmong(graph.from(name))],
    ]),
  );
  return [...found].map(([key, { balancer, node: balancerNode, address }]) => {
    const of = figures.get(key) ?? noRequests;
    const server = values.get(key);
    const node = nodeAt(address) ?? null;
    const view = views.get(node ?? '');
    const running = view?.services.map(({ service }) => service) ?? [];
    const services = view === undefined ? [] : servicesAt(address, targets.get(balancer) ?? [], running);
    const members = view === undefined ? [] : services.map((service) => memberState(view, service).state);
    const isOutdated = views.get(balancerNode)?.status === 'down';
    return {
      balancer,
      balancerNode,
      address,
      node,
      state: isOutdated ? 'unknown' : stateOf(server, members, answers.get(key) ?? of),
      connections: server?.connections ?? null,
      traffic: of,
      services,
    };
  });
}

/** What the cluster's load balancers do with its other services. */
export function balancingOf(sources: BackendSources): Balancing {
  const { spec, blueprints, nodes } = sources;
  const balancers = new Map<string, number>();
  for (const [name, service] of Object.entries(spec.services)) {
    const { length } = nodes.filter(({ services }) => services.some((one) => one.service === name));
    for (const target of targetsOf(service, serviceGraph({ spec, blueprints }).from(name, 'backend')))
      balancers.set(target.service, (balancers.get(target.service) ?? 0) + length);
  }
  return { backends: backendsOf(sources).filter(({ services }) => services.length === 1), balancers };
}

/**
 * A server has no health check if its load balancer makes none, or has dropped it from the pool. Then the state of its
 * services counts, and last whether any of its latest requests succeeded.
 */
function stateOf(
  server: ServerValues | undefined,
  members: readonly ServiceMember['state'][],
  { requests, errors }: TrafficFigures,
): BackendView['state'] {
  if (server?.draining === 1) return 'draining';
  if (server?.up !== undefined) return server.up === 1 ? 'up' : 'down';
  if (members.length > 0 && !members.includes('serving')) {
    if (members.includes('draining')) return 'draining';
    return members.includes('missing') ? 'unknown' : 'down';
  }
  return requests > errors ? 'up' : 'unknown';
}

/** An edge's port may be a default that is changing. So only a written port tells servers apart. */
function targetsOf(service: ServiceSpec, edges: readonly Edge[]): Target[] {
  return firstOfEach(edges, ({ path }) => JSON.stringify(path)).map(({ to, path }) => ({
    service: to,
    port: portBeside(service, path.slice(0, -1)),
  }));
}

/** The parameter `backendPort` or `port` in the same place as the name of the service. */
function portBeside(service: ServiceSpec, path: readonly (string | number)[]): number | undefined {
  let place: unknown = service;
  for (const key of path) place = (place as Readonly<Record<string, unknown>> | undefined)?.[key];
  const beside = place as { readonly backendPort?: unknown; readonly port?: unknown } | undefined;
  const port = beside?.backendPort ?? beside?.port;
  return typeof port === 'number' ? port : undefined;
}

/** Services on different nodes can have the same port. Then those count that the node runs. */
function servicesAt(address: string, targets: readonly Target[], running: readonly string[]): string[] {
  const port = Number(/:(\d+)$/.exec(address)?.[1]);
  const matching = targets.filter((target) => target.port === undefined || target.port === port);
  const names = [...new Set(matching.map(({ service }) => service))];
  return names.length > 1 ? names.filter((name) => running.includes(name)) : names;
}
