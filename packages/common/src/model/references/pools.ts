import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Params } from '../spec/spec.js';
import type { Call } from './calls.js';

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

/** The pool of a local proxy. */
export function poolOfCall({ caller, service, port, protocol, tls, preferSite }: Call): Pool {
  const spoken = protocol === 'tcp' ? protocol : tls ? 'https' : 'http';
  const site = sitePreference(preferSite);
  return { balancer: caller, service, port, protocol: spoken, isSticky: false, isCall: true, ...site };
}

/**
 * The pool of the parameter at `path`, which names a service. Undefined unless it has `backendPort` or `port` beside it.
 * The rest follows from the parameters of the built-in load balancers.
 */
export function poolAt(
  balancer: string,
  service: string,
  params: Params,
  path: DocumentPath,
): Pool | undefined {
  const beside = path
    .slice(0, -1)
    .reduce<unknown>((place, key) => (place as Params | undefined)?.[key], params);
  if (!isMapping(beside)) return undefined;
  const port = beside['backendPort'] ?? beside['port'];
  if (typeof port !== 'number' || port === 0) return undefined;
  const isNamed = path[0] === 'backends';
  const isHttp = !isNamed || routesOf(params).some(({ backends }) => backends.includes(String(path[1])));
  const protocol = isHttp ? (beside['tls'] ? 'https' : 'http') : 'tcp';
  const isSticky = ((isNamed ? beside : params)['sticky'] ?? 'none') !== 'none';
  return { balancer, service, port, protocol, isSticky, ...sitePreference(params['preferSite']) };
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
