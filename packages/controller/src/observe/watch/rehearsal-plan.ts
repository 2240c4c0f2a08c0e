import { isDeepStrictEqual } from 'node:util';
import {
  callsAmong,
  isBalancer,
  isBelowAny,
  isHashedFile,
  type PopularPath__Output,
  poolsAmong,
  type Rehearsal__Output,
  resolveEachLayer,
  rolloutSettings,
  routesOf,
} from '@shoal/common';
import { isGateOff } from '../../fleet/nodes/gate.js';
import type { NodePlace } from '../../records/manifests/manifests.js';
import type { NodeQuestions } from './ask-nodes.js';
import { ProxiedRequests } from './rehearsed-paths.js';
import type { Topology } from './topology.js';

/** What is known of a service's clients. */
export interface Clients {
  /** The most requested first. */
  readonly paths: readonly PopularPath__Output[];
  /** The paths are from the log of a load balancer, before any rewriting. */
  readonly arePublic?: boolean;
  /** The name that most of them ask a load balancer for. */
  readonly host?: string | undefined;
  /** Load balancers send it requests, or that isn't known. */
  readonly arePooled: boolean;
  /** Pools have lately sent it HTTP requests. */
  readonly speakHttp?: boolean;
}

const mostLearned = 20;
/** So many nodes of a service stand for all. */
const mostAsked = 3;

/** What a changed service gets before and after its change; undefined: nothing. `old`: undefined for the first revision. */
export function planRehearsal(
  service: string,
  old: Topology | undefined,
  next: Topology,
  clients: Clients,
): Rehearsal__Output | undefined {
  const { spec, blueprints } = next.content;
  const settings = rolloutSettings(spec, [service]);
  const { enabled = true, paths: added = {}, exclude = [] } = settings.rehearsal ?? {};
  const own = next.service(service);
  const blueprint = own && blueprints.get(own.blueprint);
  if (!enabled || isGateOff(settings) || own === undefined || blueprint === undefined) return undefined;
  // A call without a protocol may be plain TCP.
  const calls = callsAmong(next.graph.to(service)).filter(({ protocol }) =>
    protocol ? protocol === 'http' : clients.speakHttp,
  );
  const pools = next
    .httpPools(service)
    .filter(({ isCall, port }) => !isCall || calls.some((call) => call.port === port));
  const backendPorts = [...new Set(pools.map((pool) => `${pool.protocol}:${pool.port}`))];
  const names = (blueprint.ports ?? []).map(({ name }) => name);
  const isPrivate = blueprint.health === undefined || names.includes('health');
  if (backendPorts.length === 0 && isPrivate && !names.some((name) => /^https?$/.test(name)))
    return undefined;
  const hasRoutes = isBalancer(blueprint) || poolsAmong(next.graph.from(service, 'backend')).length > 0;
  const healthHost = own.params?.['healthHost'];
  const calledHost = calls.map(({ hostHeader, tls }) => hostHeader ?? tls?.serverName).find(Boolean);
  const usualHost = (typeof healthHost === 'string' && healthHost) || clients.host || calledHost;
  const requests = new ProxiedRequests(next.sites(service), usualHost ?? '');
  const chosen = ['/', ...(Object.hasOwn(added, service) ? (added[service] ?? []) : [])];
  const learned = distinct(
    clients.paths.filter(({ path }) => !isBelowAny(exclude, path) && !isHashedFile(path)),
  );
  const routes = hasRoutes ? resolveEachLayer(blueprint, own).flatMap(({ params }) => routesOf(params)) : [];
  const wanted = [
    ...chosen.map((path) => requests.ofService({ host: '', path })),
    ...learned
      .slice(0, mostLearned)
      .map((page) => (clients.arePublic ? requests.ofClient(page) : requests.ofService(page))),
    ...requests.routes(),
    ...routes.map((page) => requests.ofService(page)),
  ];
  const pending = old !== undefined && awaitsBackends(service, old, next);
  const paths = distinct(wanted)
    .filter(({ path, publicPath }) => !isBelowAny(exclude, path) && !isBelowAny(exclude, publicPath))
    .map((request) => ({ ...request, pending }));
  return paths.length === 0
    ? undefined
    : { service, paths, backendPorts, drains: clients.arePooled, excluded: [...exclude] };
}

/** Asks the nodes of the running revision about a service's clients. */
export async function askAboutClients(
  service: string,
  running: Topology | undefined,
  { questions, places, now }: { questions: NodeQuestions; places: readonly NodePlace[]; now: number },
): Promise<Clients> {
  if (running === undefined) return { paths: [], arePooled: false };
  const nodes = running.nodesOf(service, places).slice(0, mostAsked);
  const periods = nodes.map(({ name }) => ({ node: name, since: now - 60_000, until: now }));
  const [pooled, own] = await Promise.all([
    questions.atBalancers(running, service, periods, true),
    questions.atNodes(service, periods, true),
  ]);
  const isUsed = [...(pooled?.windows.values() ?? [])].some(({ requests }) => requests > 0);
  return {
    // Its own log has the paths as they arrive, after any rewriting.
    paths: own.paths.length > 0 ? own.paths : (pooled?.paths ?? []),
    arePublic: own.paths.length === 0,
    host: pooled?.paths[0]?.host,
    arePooled: pooled !== undefined && (isUsed || pooled.seenBy === ''),
    speakHttp: isUsed,
  };
}

/** Whether a load balancer gets a pool whose service only starts there in this rollout, perhaps later. */
function awaitsBackends(balancer: string, old: Topology, next: Topology): boolean {
  const placeOf = (topology: Topology, name: string): unknown => {
    const { nodes, params = {} } = topology.service(name) ?? {};
    return [nodes, Object.entries(params).filter(([key]) => /port/i.test(key))];
  };
  const before = poolsAmong(old.graph.from(balancer));
  return poolsAmong(next.graph.from(balancer)).some(
    (pool) =>
      !before.some((had) => isDeepStrictEqual(had, pool)) &&
      !isDeepStrictEqual(placeOf(old, pool.service), placeOf(next, pool.service)),
  );
}

function distinct<T extends { readonly host: string; readonly path: string }>(paths: readonly T[]): T[] {
  return [...new Map(paths.map((one) => [one.host + one.path, one])).values()];
}
