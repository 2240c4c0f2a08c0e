import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { parameterPlaces } from '../blueprint/schema-places.js';
import { mainPort, withBackendPort } from '../manifest/backend-ports.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import { withSessionAffinity } from '../manifest/session-affinity.js';
import type { Params, Spec } from '../spec/spec.js';
import type { MainPorts } from '../template/member-ports.js';
import { callsOf } from './calls.js';

/** The nodes of a service as backends of a load balancer. */
export interface Pool {
  readonly balancer: string;
  readonly service: string;
  readonly port: number;
  readonly protocol: 'http' | 'https' | 'tcp';
  /** The load balancer keeps clients on one node, so a node may get no requests. */
  readonly isSticky: boolean;
  /** Nodes in other sites than the load balancer's may get no requests either. */
  readonly prefersSite?: true;
  /** `balancer` is a caller, whose local proxy has the pool. */
  readonly isCall?: true;
}

/**
 * The pools of a spec: each parameter that refers to a service and has `backendPort` or `port` beside it. The rest
 * follows from the parameters of the built-in load balancers. Each call through a local proxy has one too.
 */
export function poolsOf({ services }: Pick<Spec, 'services'>, blueprints: BlueprintSet): Pool[] {
  const pools = Object.entries(services).flatMap(([balancer, one]) => {
    const blueprint = blueprints.get(one.blueprint);
    if (blueprint === undefined) return [];
    const completed = withSessionAffinity(
      withBackendPort(one, { services }, blueprints),
      { services },
      blueprints,
    );
    return resolveEachLayer(blueprint, completed).flatMap(({ params }) =>
      parameterPlaces(blueprint, params).flatMap(({ path, schema, value }) =>
        schema['refersTo'] === 'service' && typeof value === 'string' && Object.hasOwn(services, value)
          ? poolAt(balancer, value, params, path)
          : [],
      ),
    );
  });
  for (const { caller, service, port, protocol, tls, preferSite } of callsOf({ services }, blueprints)) {
    const spoken = protocol === 'tcp' ? protocol : tls ? 'https' : 'http';
    const site = sitePreference(preferSite);
    pools.push({ balancer: caller, service, port, protocol: spoken, isSticky: false, isCall: true, ...site });
  }
  return [...new Map(pools.map((pool) => [JSON.stringify(pool), pool])).values()];
}

const knownPools = new WeakMap<Spec['services'], readonly Pool[]>();

/** `poolsOf` for the manifests of many nodes. */
export function knownPoolsOf(spec: Pick<Spec, 'services'>, blueprints: BlueprintSet): readonly Pool[] {
  const pools = knownPools.get(spec.services) ?? poolsOf(spec, blueprints);
  knownPools.set(spec.services, pools);
  return pools;
}

/** The ports of a load balancer's pools that are the main ports of their services. Undefined: none is. */
export function pooledMainPorts(
  balancer: string,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): MainPorts | undefined {
  const pools = knownPoolsOf(spec, blueprints).filter(
    (pool) =>
      pool.balancer === balancer && !pool.isCall && pool.port === mainPort(spec, pool.service, blueprints),
  );
  return pools.length === 0
    ? undefined
    : Object.fromEntries(pools.map(({ service, port }) => [service, port]));
}

/** Warnings about pools with a port that no parameter of their service has. */
export function backendPortWarnings(spec: Pick<Spec, 'services'>, blueprints: BlueprintSet): string[] {
  const warnings = poolsOf(spec, blueprints).flatMap(({ balancer, service, port }) => {
    const [own, behind] = [mainPort(spec, service, blueprints), spec.services[service]];
    const blueprint = behind && blueprints.get(behind.blueprint);
    if (own === undefined || behind === undefined || blueprint === undefined) return [];
    const params = JSON.stringify(resolveEachLayer(blueprint, behind).map((layer) => layer.params));
    return new RegExp(`\\b${port}\\b`).test(params)
      ? []
      : [`${balancer} sends requests to port ${port} of ${service}, but ${service} listens on ${own}`];
  });
  return [...new Set(warnings)];
}

function poolAt(balancer: string, service: string, params: Params, path: DocumentPath): Pool[] {
  const beside = path
    .slice(0, -1)
    .reduce<unknown>((place, key) => (place as Params | undefined)?.[key], params);
  if (!isMapping(beside)) return [];
  const port = beside['backendPort'] ?? beside['port'];
  if (typeof port !== 'number' || port === 0) return [];
  const isNamed = path[0] === 'backends';
  const isHttp = !isNamed || routesOf(params).some(({ backends }) => backends.includes(String(path[1])));
  const protocol = isHttp ? (beside['tls'] ? 'https' : 'http') : 'tcp';
  const isSticky = ((isNamed ? beside : params)['sticky'] ?? 'none') !== 'none';
  return [{ balancer, service, port, protocol, isSticky, ...sitePreference(params['preferSite']) }];
}

function sitePreference(setting: unknown): Pick<Pool, 'prefersSite'> {
  return setting === true ? { prefersSite: true } : {};
}

/** A route of a load balancer. */
export interface BalancerRoute {
  /** A name that it matches; empty: any. */
  readonly host: string;
  readonly path: string;
  /** Names in the parameter `backends`. */
  readonly backends: readonly string[];
}

/** The routes in a load balancer's parameters `paths` and `sites`. */
export function routesOf({ paths, sites }: Params): BalancerRoute[] {
  const mappings = (list: unknown) => (Array.isArray(list) ? list.filter(isMapping) : []);
  const routeOf = (host: string, { path, backend, split }: Readonly<Record<string, unknown>>) => ({
    host,
    path: typeof path === 'string' && path.startsWith('/') ? path : '/',
    backends: typeof backend === 'string' ? [backend] : Object.keys(isMapping(split) ? split : {}),
  });
  return [
    ...mappings(paths).map((rule) => routeOf('', rule)),
    ...mappings(sites).flatMap((site) => {
      const host = String(Array.isArray(site['hosts']) ? site['hosts'][0] : '').replace('*', 'www');
      return [...mappings(site['routes']), site].map((route) => routeOf(host, route));
    }),
  ];
}
