import {
  type BalancerUsage,
  backendId,
  balancerName,
  callHoldSeconds,
  type DrainAnswer__Output,
  type DrainQuestion,
  formatAddress,
  listed,
  type OpenRequestsView,
  parseAddress,
  poolsAmong,
  type ReceivedResponse,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { isSettled, progressOf } from '../../fleet/nodes/report.js';
import type { Topology } from './topology.js';

export type PoolNodes = Pick<Nodes, 'places' | 'measured' | 'connection' | 'reportedAddress'>;

/** A service's pool on one node of a load balancer. `reason`: why it is unknown; empty: it is known. */
export interface PoolMembership extends Pick<BalancerUsage, 'balancer' | 'node' | 'reason'> {
  /** Those of the backends in question that it contains. */
  readonly members: readonly string[];
  /** It is a caller's local proxy, which follows the members also while its node is changing. */
  readonly isCall?: true;
  /** The load balancer is being changed, so `members` may be outdated. */
  readonly isChanging: boolean;
  /** To the servers in question. Undefined: unknown. */
  readonly idleConnections?: number | undefined;
}

/** Most nodes of load balancers that are asked about a service. */
const mostAsked = 200;
/** How long a rollout waits for load balancers to use a new backend, ms. */
const joinTimeoutMs = 15_000;
/** Why a node's agent can't confirm its pools. */
const silences = { offline: 'is offline', noAnswer: "didn't answer" };
/** A local proxy has no read timeout, so a drain assumes the load balancers' default. */
const callTimeouts = { readMs: 30_000, holdMs: callHoldSeconds * 1000 };

/**
 * Asks a service's load balancers and callers which of these nodes are in their pools. `port`: their second copies there.
 * `servers`: also count the idle connections to these (host:port).
 */
export async function askPools(
  nodes: PoolNodes,
  topologies: readonly Topology[],
  service: string,
  backends: readonly string[],
  port = 0,
  servers: string[] = [],
): Promise<PoolMembership[]> {
  // A node's load balancers share their pools. Each proxy has its own.
  const questions = new Map<string, { node: string; names: string[]; isCall: true | undefined }>();
  for (const topology of topologies)
    for (const { balancer, isCall } of poolsAmong(topology.graph.to(service)))
      for (const { name: node } of topology.nodesOf(balancer, nodes.places())) {
        const key = isCall ? `${node} ${balancer}` : node;
        const names = [...new Set([balancer, ...(questions.get(key)?.names ?? [])])];
        if (isBalancing(nodes, node, balancer)) questions.set(key, { node, names, isCall });
      }
  const hosts = backends.map((name) => backendId({ host: hostOf(nodes, name), port }));
  const answers = [...questions.values()].map(
    async ({ node, names, isCall }, index): Promise<PoolMembership[]> => {
      const isIdle = (name: string): boolean => isSettled(progressOf(nodes.measured(node), [name]));
      const balancer = names.find((name) => !isIdle(name)) ?? names[0] ?? '';
      const unknown = (reason: string) => [{ balancer, node, reason, members: [], isChanging: false }];
      const session = nodes.connection(node);
      if (session === null) return unknown(silences.offline);
      if (index >= mostAsked) return unknown(`wasn't asked, because there are over ${mostAsked}`);
      const pool = await session.ask.pool(service, hosts, names, servers).catch(() => undefined);
      const measured = nodes.measured(node);
      if (pool === undefined || measured === null) return unknown(silences.noAnswer);
      const progress = progressOf(measured, [balancer]);
      // A new pool only exists after its gate.
      if (!pool.exists && progress.state !== 'gating') return [];
      const members = backends.filter((_, at) => pool.hosts.includes(hosts[at] ?? ''));
      return [
        {
          balancer,
          node,
          reason: '',
          members,
          ...(isCall && { isCall }),
          isChanging: !isCall && !isSettled(progress) && !progress.retry,
          idleConnections: pool.idleConnections,
        },
      ];
    },
  );
  return (await Promise.all(answers)).flat();
}

function hostOf(nodes: PoolNodes, node: string): string {
  const address = nodes.reportedAddress(node);
  return address ? parseAddress(address, 0).host : '';
}

function isBalancing(nodes: PoolNodes, node: string, balancer: string): boolean {
  const measured = nodes.measured(node);
  const { services = [] } = measured ?? {};
  return (
    progressOf(measured, [balancer]).state === 'gating' ||
    services.some(({ service, stopped }) => service === balancer && !stopped)
  );
}

/** Whether load balancers should prefer a service on a node. */
export function isServing(nodes: PoolNodes, node: string, name: string): boolean {
  const { services = [], draining = [] } = nodes.measured(node) ?? {};
  return (
    !draining.includes(name) &&
    services.some(({ service, health }) => service === name && health !== 'unhealthy')
  );
}

/** Otherwise load balancers keep their drained backends. */
function isServedAnywhere(nodes: PoolNodes, service: string): boolean {
  return nodes.places().some(({ name }) => isServing(nodes, name, service));
}

/** Which load balancers a node that drains a service has to wait for. */
export async function checkDrain(
  nodes: PoolNodes,
  topologies: readonly Topology[],
  backend: string,
  { service = '', hasSurge, port, isHeld }: DrainQuestion,
): Promise<DrainAnswer__Output> {
  // A load balancer that a revision is changing, or whose node drains this service, only reports its pools afterwards.
  const canReport = ({ node, balancer, isCall }: PoolMembership): boolean => {
    if (isCall) return true;
    const { convergingHash, runningHash, changes } = nodes.measured(node) ?? {};
    const own = changes?.find(({ service }) => service === balancer);
    return node !== backend && (own ? isSettled(own) : !convergingHash || convergingHash === runningHash);
  };
  const pooled = topologies.flatMap((topology) => topology.httpPools(service)).map((pool) => pool.port);
  const ports = port ? [port] : [...new Set(pooled)];
  const servers = ports.map((port) => formatAddress({ host: hostOf(nodes, backend), port }));
  const pools =
    hasSurge || isHeld || isServedAnywhere(nodes, service)
      ? await askPools(nodes, topologies, service, [backend], port, servers)
      : [];
  // The node that asks is always changing.
  const hasRemoved = ({ node, reason, members, isChanging }: PoolMembership): boolean =>
    reason === '' && members.length === 0 && (!isChanging || node === backend);
  const timeouts = topologies.flatMap((topology) => topology.timeouts(service));
  if (topologies.some(({ graph }) => graph.to(service, 'call').length > 0)) timeouts.push(callTimeouts);
  const isCounted = (pool: PoolMembership): boolean =>
    pool.idleConnections !== undefined && !(pool.members.length > 0 && !isHeld && canReport(pool));
  const holdsMs = timeouts.flatMap(({ holdMs }) => holdMs ?? []);
  return {
    confirmed:
      pools.length > 0 &&
      pools.every(hasRemoved) &&
      !topologies.some((topology) => topology.hasOtherClients(service)),
    // The instance only sees from which host a connection comes.
    balancers: [...new Set(pools.map(({ node }) => node))].flatMap((node) => {
      const own = pools.filter((pool) => pool.node === node);
      const idleConnections = own.reduce((sum, pool) => sum + (pool.idleConnections ?? 0), 0);
      return own.every(isCounted) ? { host: hostOf(nodes, node), idleConnections } : [];
    }),
    ports,
    readTimeoutMs: Math.max(0, ...timeouts.map(({ readMs }) => readMs)),
    ...(holdsMs.length > 0 && { holdTimeoutMs: Math.min(...holdsMs) }),
    pending: pools
      .filter((pool) => pool.members.length > 0 && canReport(pool))
      .map((pool) => `${balancerName(pool)} still uses it`),
    notVerified: pools
      .filter(({ reason }) => reason !== '')
      .map((pool) => `${balancerName(pool)} ${pool.reason}`),
    silent: pools.flatMap((pool) => {
      const address = silentAgent(nodes, pool);
      return address && pool.node !== backend ? { name: balancerName(pool), node: pool.node, address } : [];
    }),
  };
}

/** The gossip address of a load balancer's agent, if that was to be asked and gave no answer. */
export function silentAgent(
  nodes: PoolNodes,
  { node, reason }: Pick<BalancerUsage, 'node' | 'reason'>,
): string | undefined {
  return (Object.values(silences).includes(reason) && nodes.reportedAddress(node)) || undefined;
}

/** Which load balancers use the services of a node. */
export async function balancerUsage(
  nodes: PoolNodes,
  topologies: readonly Topology[],
  backend: string,
): Promise<BalancerUsage[]> {
  const usages = (nodes.measured(backend)?.services ?? []).map(async ({ service }) => {
    const used = isServedAnywhere(nodes, service) ? 'used' : 'last-resort';
    const pools = await askPools(nodes, topologies, service, [backend]);
    return pools.map(({ members, isChanging, ...pool }): BalancerUsage => {
      const known = isChanging ? 'changing' : members.length > 0 ? used : 'unused';
      return { service, ...pool, state: pool.reason === '' ? known : 'unknown' };
    });
  });
  return (await Promise.all(usages)).flat();
}

/** What a node's drained services are still working on. */
export async function openRequests(nodes: PoolNodes, node: string): Promise<OpenRequestsView[]> {
  const views = (nodes.measured(node)?.draining ?? []).map(async (service) => {
    const { awaited = '', open = '' } = await askOpenRequests(nodes, node, service);
    return open === '' ? [] : [{ service, awaited, open }];
  });
  return (await Promise.all(views)).flat();
}

/** The same for one service. Empty if the node is offline. */
export async function askOpenRequests(
  nodes: PoolNodes,
  node: string,
  service: string,
): Promise<Partial<ReceivedResponse<'openRequests'>>> {
  const session = nodes.connection(node);
  const asked = session?.ask.request('openRequests', { service });
  // An agent that is several releases behind may not know the question, and must still be drained.
  return (await (session?.needsUpgrade ? asked?.catch(() => undefined) : asked)) ?? {};
}

/** Decides how long the new backends of one rollout wait for their load balancers. */
export class PoolJoins {
  /** Nodes of load balancers that have timed out. Otherwise they would delay every batch. */
  readonly #stuck = new Set<string>();

  /** Names the load balancers that may not use a backend; empty: all do. Undefined: keep waiting. */
  warning(backend: string, pools: readonly PoolMembership[], waitedMs: number): string | undefined {
    const lacking = pools.filter(({ members }) => !members.includes(backend));
    const awaited = lacking.filter(({ node, reason }) => reason === '' && !this.#stuck.has(node));
    if (awaited.length > 0 && waitedMs < joinTimeoutMs) return undefined;
    for (const { node } of awaited) this.#stuck.add(node);
    const texts = lacking.map((pool) => `${balancerName(pool)} ${pool.reason || "hasn't added it yet"}`);
    return texts.length === 0 ? '' : `not verified that it gets requests: ${listed(texts, 3, '; ')}`;
  }
}
