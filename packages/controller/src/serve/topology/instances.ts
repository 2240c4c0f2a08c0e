import { getOrAdd, groupBy, type NodeView, plainText, type TopologyInstance } from '@shoal/common';
import { hasDeparted } from '../../fleet/nodes/node-view.js';
import {
  addCounts,
  countBy,
  failingCount,
  failingLinks,
  type RequestCounts,
} from '../../observe/alerts/conditions/request-counts.js';
import { checkWords, freshMs } from '../../observe/alerts/conditions/servers-down.js';
import { percent } from '../../observe/alerts/percent.js';
import { sampleFacts } from '../../observe/alerts/sample-facts.js';
import type { RecentCounts, RecentTraffic } from '../../observe/telemetry/storage.js';
import { memberState } from '../status/service-members.js';
import type { Vertex } from './graph.js';
import type { Snapshot } from './snapshot.js';

/** `lost`: its node. `unhealthy`: by its own check. `unreachable`: by the check of a load balancer. */
export type Symptom = 'lost' | 'unhealthy' | 'unreachable' | 'errors' | 'hanging' | 'slow';

/** A service on a node, or an outside server. Then `node` is its address. */
export interface Instance extends Pick<TopologyInstance, 'node' | 'state' | 'primary' | 'rollout'> {
  /** Its agent reports now that it runs. */
  readonly isConfirmed: boolean;
  symptom: Symptom | undefined;
  reason: string;
  /** Clients get errors or slow answers from it, whatever its symptom. */
  answersBadly?: boolean;
  /** A service that sends requests to it and has measured them. */
  seenBy?: string;
  /** With the symptom `errors`: the share of its requests that fail. */
  errorShare?: number;
  /** With the symptom `unreachable`: it is the finding of this caller's proxy, not of a load balancer. */
  unreachableFor?: string;
}

/** By vertex and node. Services outside the scope are absent. */
export type Instances = Map<Vertex, Map<string, Instance>>;

type Finder = (row: Omit<RecentCounts, 'figures'>) => readonly [Vertex, Instance] | undefined;

/** Load balancers no longer use it. After a power cut, its connection stays open for a while. */
export function isLost({ status, member }: NodeView): boolean {
  return status === 'down' || member === 'dead';
}

/** All instances, with what agents, load balancers and access logs find wrong with them. */
export function instancesOf(snapshot: Snapshot): Instances {
  const { graph, nodes, hasService } = snapshot;
  const instances: Instances = new Map();
  for (const [name, vertex] of graph.services) {
    if (!hasService(name)) continue;
    const own = new Map<string, Instance>();
    for (const node of graph.nodesOf(vertex.wiring.spec)) {
      const view = nodes.get(node);
      if (view !== undefined && !hasDeparted(view)) own.set(node, reported(name, view, snapshot));
    }
    if (own.size > 0 || snapshot.hasAllNodes) instances.set(vertex, own);
  }
  const find = finder(instances, snapshot);
  markUnreachable(find, snapshot);
  markErrors(find, snapshot);
  markWorstBackends(find, snapshot);
  for (const row of snapshot.latest.filter(isHanging))
    mark(
      find(row)?.[1],
      'hanging',
      `The last ${row.figures.requests} requests from ${row.service} waited, and none succeeded`,
    );
  markFailingLinks(instances, find, snapshot);
  for (const row of snapshot.slow) mark(find(row)?.[1], 'slow', 'It answers much more slowly than usual');
  return instances;
}

function reported(service: string, node: NodeView, { releases }: Snapshot): Instance {
  const { state, reason } = memberState(node, service);
  const status =
    node.connected && !isLost(node) ? node.services.find((one) => one.service === service) : undefined;
  const rollout = releases.findLast(({ services }) => services.has(service))?.nodes.get(node.name);
  // A change in progress has its own gate.
  const isStarting = rollout === 'offered' && node.retry === undefined;
  const isUnhealthy = state === 'unhealthy' && status !== undefined && !isStarting;
  return {
    node: node.name,
    state,
    reason: reason === '' ? (node.connected ? '' : "Its agent isn't connected") : plainText(reason),
    isConfirmed: state === 'serving' && (status?.health === 'healthy' || status?.process === 'running'),
    symptom: state === 'offline' ? 'lost' : isUnhealthy ? 'unhealthy' : undefined,
    ...(status?.primary && { primary: true }),
    ...(rollout && { rollout }),
  };
}

/** Finds the instance that a measurement is about. Those of lost nodes are out of date. */
function finder(instances: Instances, { graph, nodes }: Snapshot): Finder {
  return ({ node, service, backend }) => {
    const [sender, view] = [graph.services.get(service), nodes.get(node)];
    if (sender === undefined || view === undefined || isLost(view) || backend === 'other') return undefined;
    const server = backend === null ? { vertex: sender, node } : graph.observe(sender, node, backend);
    if (server.node !== undefined) {
      const instance = instances.get(server.vertex)?.get(server.node);
      if (instance !== undefined && backend !== null) instance.seenBy ??= service;
      return instance && [server.vertex, instance];
    }
    // A loopback address is another server on each node.
    const isLocal = /^(?:127\.|localhost:|\[::1\])/.test(backend ?? '');
    const address = `${plainText(backend ?? '', 100)}${isLocal ? ` on ${node}` : ''}`;
    const outside: Instance = {
      node: address,
      state: 'serving',
      isConfirmed: false,
      symptom: undefined,
      reason: '',
      seenBy: service,
    };
    const servers = getOrAdd(instances, server.vertex, () => new Map());
    return [server.vertex, getOrAdd(servers, address, () => outside)];
  };
}

function mark(instance: Instance | undefined, symptom: Symptom, reason: string): void {
  if (instance === undefined || instance.state === 'stopped') return;
  if (symptom !== 'unreachable') instance.answersBadly = true;
  if (instance.symptom === undefined) Object.assign(instance, { symptom, reason });
}

/** A frozen process passes checks that only connect. Clients that give up on it count as 4xx, not as errors. */
function isHanging({ figures: { requests, errors, statuses, p50 } }: RecentTraffic): boolean {
  return requests >= 3 && errors + (statuses?.['4xx'] ?? 0) === requests && (p50 ?? 0) >= 0.9;
}

function markUnreachable(find: Finder, { samples, now }: Snapshot): void {
  for (const { node, values } of samples.filter(({ at }) => now - at <= freshMs)) {
    for (const { service, address } of sampleFacts(values).down) {
      const [vertex, instance] = find({ node, service, backend: address }) ?? [];
      // A load balancer can find the primary by a check that replicas fail.
      const isReplica = vertex?.wiring?.blueprint?.health?.primary !== undefined && !instance?.primary;
      if (instance?.state !== 'serving' || instance.rollout === 'offered' || isReplica) continue;
      const status = values[`service.${service}.server.${address}.check_status`];
      mark(
        instance,
        'unreachable',
        `Load balancer ${service} on ${node} reports it as down${checkWords(status ? [status] : [])}`,
      );
    }
  }
}

/** Own logs and those of load balancers have the same requests, so each is judged by itself. */
function markErrors(find: Finder, { errors, limits }: Snapshot): void {
  for (const isOwn of [false, true]) {
    const found = new Map<string, readonly [Vertex, Instance]>();
    const counts = countBy(errors, (row) => {
      const place = (row.backend === null) === isOwn ? find(row) : undefined;
      if (place === undefined) return undefined;
      const key = `${place[0].id} ${place[1].node}`;
      found.set(key, place);
      return key;
    });
    const vertices = new Map<Vertex, Map<Instance, RequestCounts>>();
    for (const [key, [vertex, instance]] of found)
      getOrAdd(vertices, vertex, () => new Map()).set(instance, counts.get(key) ?? []);
    for (const own of vertices.values()) markFailing(own, limits);
  }
}

/**
 * A backend has fewer requests than its load balancer, so it is judged over a longer period, which dilutes new errors.
 * Until it crosses the limit itself, the backend with most of a failing load balancer's errors is marked.
 */
function markWorstBackends(find: Finder, { errors, limits }: Snapshot): void {
  const senderOf = ({ node, service }: RecentCounts): string => `${node} ${service}`;
  const calls = errors.map((rows) =>
    groupBy(
      rows.filter(({ backend }) => backend !== null),
      senderOf,
    ),
  );
  for (const [sender, counts] of countBy(errors, (row) =>
    row.backend === null ? senderOf(row) : undefined,
  )) {
    const count = failingCount(counts, limits);
    const worst =
      count &&
      calls[counts.indexOf(count)]?.get(sender)?.find(({ figures }) => figures.errors > count.errors / 2);
    if (worst)
      mark(
        find(worst)?.[1],
        'errors',
        `${percent(worst.figures.errors / worst.figures.requests)} of its requests fail`,
      );
  }
}

/** With little traffic, only the whole service has enough requests for a judgment. */
function markFailing(counts: ReadonlyMap<Instance, RequestCounts>, limits: Snapshot['limits']): void {
  const isFailing = failingCount(addCounts(counts.values()), limits) !== undefined;
  for (const [instance, own] of counts) {
    const most = Math.max(1, ...own.map(({ requests }) => requests));
    const minRequests = isFailing ? Math.min(most, limits.minRequests) : limits.minRequests;
    const count = failingCount(own, { ...limits, minRequests });
    if (count === undefined) continue;
    instance.errorShare = Math.max(instance.errorShare ?? 0, count.errors / count.requests);
    mark(instance, 'errors', `${percent(count.errors / count.requests)} of its requests fail`);
  }
}

/**
 * A link can fail although no instance has a symptom: its calls reach none, or those of other callers dilute its errors.
 * If the called service runs nowhere, the caller gets the symptom, and the diagnosis finds that cause.
 */
function markFailingLinks(
  instances: Instances,
  find: Finder,
  { graph, errors, linkErrors, limits }: Snapshot,
): void {
  for (const { caller, service, by, count, nodes } of failingLinks(linkErrors, limits)) {
    const vertex = graph.services.get(service);
    const all = [...((vertex && instances.get(vertex))?.values() ?? [])];
    const callers = nodes.flatMap((node) => find({ node, service: caller, backend: null })?.[1] ?? []);
    if (!vertex || !instances.has(vertex) || callers.length === 0 || all.some(({ symptom }) => symptom))
      continue;
    const reason = `${percent(count.errors / count.requests)} of the ${by}s from ${caller} fail`;
    const serving = all.filter(({ state }) => state === 'serving');
    const failed = (errors.at(-1) ?? [])
      .filter((row) => row.service === caller && row.backend !== null && row.figures.errors > 0)
      .map((row) => find(row)?.[1]);
    const answered = serving.filter((one) => failed.includes(one));
    for (const one of serving.length === 0 ? callers : answered) mark(one, 'errors', reason);
    for (const one of answered.length === 0 ? serving : []) {
      mark(one, 'unreachable', reason);
      Object.assign(one, { unreachableFor: caller, seenBy: caller });
    }
  }
}
