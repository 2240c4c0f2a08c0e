import { applicationRoutes } from './routes.js';
import {
  type BalancerParams,
  coversPath,
  hasReference,
  hostName,
  type SiteRoute,
  type VirtualHost,
} from './sites.js';
import { rewritten } from './spellings.js';
import { hasSharedCertificate } from './trace-request.js';

/** A route of a load balancer, as one service behind it sees it. */
export interface ProxiedRoute {
  readonly path: string;
  readonly exact: boolean;
  /** Empty: the path stays. */
  readonly rewrite: string;
  /** It leads to this service. */
  readonly own: boolean;
  /** Empty: the client's. */
  readonly hostHeader: string;
}

/** A virtual host with a route to a service. */
export interface ProxiedSite {
  /** Wildcards last. None: it takes the names that no virtual host has. */
  readonly hosts: readonly string[];
  readonly protocol: 'http' | 'https';
  readonly port: number;
  /** The first that matches counts. */
  readonly routes: readonly ProxiedRoute[];
}

/** Request headers, by their names in lower case. */
export type RequestHeaders = Readonly<Record<string, string>>;

/** A health check that fails asks for each name. */
const mostCheckedNames = 8;

/** The virtual hosts through which these load balancers send requests to a service. */
export function proxiedSites(service: string, balancers: readonly BalancerParams[]): ProxiedSite[] {
  return balancers
    .flatMap((params) => [
      ...(params.sites ?? []).map((site) => namedSite(service, site, params)),
      defaultSite(service, params),
    ])
    .filter(({ routes }) => routes.some(({ own }) => own));
}

function namedSite(service: string, site: VirtualHost, params: BalancerParams): ProxiedSite {
  const routes = applicationRoutes(site).flatMap((route) => {
    const backend = route.shares
      .map(([name]) => params.backends?.[name])
      .find((one) => one?.service === service);
    // Ordinary requests pass a route that needs certain headers.
    if (backend === undefined && route.headers !== undefined) return [];
    return proxiedRoute(route, backend !== undefined, backend?.hostHeader);
  });
  const hosts = site.hosts
    .filter((host) => !hasReference(host))
    .sort((one, other) => Number(one.includes('*')) - Number(other.includes('*')));
  return { hosts, routes, ...listener(params, Boolean(site.tls)) };
}

function defaultSite(service: string, params: BalancerParams): ProxiedSite {
  const longestFirst = (params.paths ?? []).toSorted((one, other) => other.path.length - one.path.length);
  const rules = [...longestFirst, { path: '/', service: params.service }];
  const routes = rules.map((rule) => proxiedRoute(rule, rule.service === service));
  return { hosts: [], routes, ...listener(params, false) };
}

function proxiedRoute(
  { path = '/', exact = false, rewrite = '' }: SiteRoute,
  own: boolean,
  host = '',
): ProxiedRoute {
  const isKnown = !hasReference(path + rewrite);
  return { path, exact, rewrite, own: own && isKnown, hostHeader: hasReference(host) ? '' : host };
}

function listener(params: BalancerParams, hasCertificate: boolean): Pick<ProxiedSite, 'protocol' | 'port'> {
  return hasCertificate || hasSharedCertificate(params)
    ? { protocol: 'https', port: params.tlsPort ?? 443 }
    : { protocol: 'http', port: params.listenPort ?? 80 };
}

/** A name that a host of a virtual host matches. */
export function sampleName(host: string): string {
  return hostName(host.replace('*', 'www'));
}

/**
 * The headers that a load balancer sets for a client that asks for `host` (empty: unknown), except its address. `path`:
 * as the client sends it. If it doesn't lead to the service, the first route that does counts.
 */
export function forwardedHeaders(
  { protocol, port, routes }: ProxiedSite,
  host: string,
  path = '/',
): RequestHeaders {
  const own = routes.filter((one) => one.own);
  const route = routeAt(own, path) ?? own[0];
  const sent = route?.hostHeader || host;
  const prefix = route?.rewrite === '/' && !route.exact ? route.path.replace(/\/$/, '') : '';
  return {
    ...(sent && { host: sent }),
    ...(host && { 'x-forwarded-host': host }),
    'x-forwarded-proto': protocol,
    'x-forwarded-port': String(port),
    ...(prefix && { 'x-forwarded-prefix': prefix }),
  };
}

/** The same for each name of these virtual hosts, for a health check. */
export function healthHeaders(sites: readonly ProxiedSite[]): RequestHeaders[] {
  const all = sites.flatMap((site) =>
    (site.hosts.length === 0 ? [''] : site.hosts).map((host) => forwardedHeaders(site, sampleName(host))),
  );
  return [...new Map(all.map((headers) => [headers['host'], headers])).values()].slice(0, mostCheckedNames);
}

/** What the service is asked for if a client asks for this path; undefined: the request goes elsewhere. */
export function backendPath(routes: readonly Partial<ProxiedRoute>[], path: string): string | undefined {
  const route = routeAt(routes, path);
  if (!route?.own) return undefined;
  return route.rewrite ? path.replace(/^[^?]*/, (sent) => rewritten(sent, route, route.rewrite ?? '')) : path;
}

/** The reverse; undefined: no client can ask for it. */
export function publicPath(routes: readonly ProxiedRoute[], path: string): string | undefined {
  const bare = (prefix: string): string => prefix.replace(/\/$/, '');
  const restored = routes
    .filter(({ own, rewrite }) => own && rewrite !== '')
    .map((route) => (route.exact ? route.path : bare(route.path) + path.slice(bare(route.rewrite).length)));
  return [path, ...restored].find((one) => backendPath(routes, one) === path);
}

function routeAt<Route extends Partial<ProxiedRoute>>(
  routes: readonly Route[],
  path: string,
): Route | undefined {
  const plain = path.replace(/\?.*/, '');
  return routes.find((route) => coversPath(route, plain));
}
