import { listed } from '../../base/text/listed.js';
import { limitsOf } from './rate-limits.js';
import type { RouteTrace, TracedBackend, TracedRule } from './route-views.js';
import { type CompiledRoute, compileRoutes } from './routes.js';
import {
  type Backend,
  type BalancerParams,
  coversPath,
  hasAccessRule,
  hostName,
  isGuarded,
  type Rules,
  routeFor,
  type SiteRoute,
  siteFor,
  type VirtualHost,
} from './sites.js';
import { ambiguityOf, isOtherSpelling, readPath, rewritten } from './spellings.js';
import { backendRules, entryRules, limitRule, type RuledRequest } from './trace-rules.js';

/** A request as it arrives at a load balancer. `headers` includes `host`. */
export interface TracedRequest extends RuledRequest {
  readonly isSecure: boolean;
  /** As in the request line: a path with its query, or an absolute URL. */
  readonly target: string;
}

/** The same, taken apart. */
interface Parsed extends TracedRequest {
  readonly name: string;
  readonly sent: string;
  readonly read: string;
  /** With its question mark, or empty. */
  readonly query: string;
}

const validHost = /^(?:(?!\.|.*\.\.)[\w.-]+|\[[0-9a-f:.]+\])(?::\d*)?$/i;
const refusals: Readonly<Record<string, string>> = {
  maxBodySize: 'the body is too large',
  deny: "the client's address is denied",
  allow: "the client's address isn't allowed",
  maintenance: 'the maintenance page is on',
  cors: 'it is a CORS preflight',
};

/**
 * What `haproxy` and `nginx-lb` do with a request. It reads the same routes as their adapters, and
 * routes-differential.test.ts in the lab compares it with the real programs.
 */
export function traceRequest(params: BalancerParams, request: TracedRequest): RouteTrace {
  const { sites = [], healthPath, readyPath } = params;
  const [, authority, path, query = ''] =
    /^(?:https?:\/\/([^/?]*))?([^?]*)(.*)$/is.exec(request.target) ?? [];
  const sent = path || '/';
  const read = readPath(sent);
  if (read === undefined)
    return answer(400, 'the path has broken percent-encoding or %00, or leads above the root');
  if (sent.includes('#')) return answer(400, 'the path has a "#"');
  const host = request.headers.get('host') ?? '';
  const name = hostName(authority ?? host);
  if (sites.some(isGuarded)) {
    if (!validHost.test(host)) return answer(400, 'the Host header is malformed');
    if (authority !== undefined && !isSameAuthority(authority, host, request.isSecure))
      return answer(400, "the Host header differs from the URL's host");
  }
  if (request.target === '/healthz' && request.headers.get('user-agent') === 'shoal-dns-failover')
    return answer(200, 'it is the default probe of dns-failover');
  if (read === healthPath) return answer(200, 'it is the healthPath');
  if (read === readyPath) return answer(200, 'it is the readyPath; during a drain the status is 503');
  const parsed = { ...request, name, sent, read, query };
  const found = siteFor(sites, name);
  if (found === undefined) return traceService(params, parsed);
  return { virtualHost: found.host, ...traceSite(params, found.site, parsed) };
}

/** Whether it has a certificate for names without one of their own. */
export function hasSharedCertificate({ tlsCertificate, tlsCertificates = [] }: BalancerParams): boolean {
  return Boolean(tlsCertificate) || tlsCertificates.length > 0;
}

/** For people: a backend's service and port, or its servers. */
export function serverWords({ service, port, servers = [] }: Backend = {}): string {
  const addresses = servers.map(({ address }) => address);
  return service ? `service ${service}, port ${port}` : listed(addresses, 3);
}

function isSameAuthority(one: string, other: string, isSecure: boolean): boolean {
  const plain = (text: string): string => text.toLowerCase().replace(isSecure ? /:(443)?$/ : /:(80)?$/, '');
  return plain(one) === plain(other);
}

function answer(status: number, reason: string, location?: string): RouteTrace {
  return { rules: [], answer: { status, reason, ...(location && { location }) }, backends: [] };
}

function toHttps({ tlsPort = 443 }: BalancerParams, { name, sent, query }: Parsed): RouteTrace {
  const location = `https://${name}${tlsPort === 443 ? '' : `:${tlsPort}`}${sent}${query}`;
  return answer(308, 'HTTP is redirected to HTTPS', location);
}

function traceService(params: BalancerParams, request: Parsed): RouteTrace {
  const { service, paths = [], backendPort = params.port } = params;
  if (!service) return answer(404, 'no virtual host has this name');
  if (!request.isSecure && params.tlsRedirect && hasSharedCertificate(params))
    return toHttps(params, request);
  const [rule] = paths
    .filter((one) => coversPath(one, request.read))
    .sort((one, other) => other.path.length - one.path.length);
  const [name, port] = rule ? [rule.service, rule.port] : [service, backendPort];
  const backends = [{ name, percent: 100, servers: `service ${name}, port ${port}` }];
  const end = proxied(backends, {}, rule, request);
  return {
    ...(rule && { route: viewOf(rule, `paths.${paths.indexOf(rule)}`) }),
    ...(refusedRewrite(rule, request) ?? after(entryRules({}, request, params.maxBodySize), end)),
  };
}

function traceSite(params: BalancerParams, site: VirtualHost, request: Parsed): RouteTrace {
  const { routes = [], tlsRedirect = params.tlsRedirect } = site;
  if (!request.isSecure && tlsRedirect && (site.tls || hasSharedCertificate(params)))
    return toHttps(params, request);
  const doubt = isGuarded(site)
    ? (ambiguityOf(request.sent) ?? otherSpelling(routes, request.sent))
    : undefined;
  if (doubt !== undefined) return answer(400, doubt);
  // The fallback matches every request.
  const route = routeFor(compileRoutes(site), request.read, request.headers) as CompiledRoute;
  const written = routes.slice(0, route.position).filter(({ implied }) => implied !== 'route').length;
  const inSpec = `sites.${params.sites?.indexOf(site)}.${route.origin === 'login' ? 'login' : `routes.${written}`}`;
  const place = route.implied === 'route' ? 'adminNetworks' : inSpec;
  const rules = [
    ...entryRules(route.inForce, request, params.maxBodySize),
    ...limitsOf(site, route).map(limitRule),
  ];
  return {
    ...(route.origin !== 'fallback' && { route: viewOf(route, place) }),
    ...(refusedRewrite(route, request) ?? after(rules, endOf(params, route, request))),
  };
}

function otherSpelling(routes: readonly SiteRoute[], sent: string): string | undefined {
  if (/^\/[/\\]/.test(sent))
    return 'the path begins with two slashes, so a backend may read a host name there';
  const route = routes.find((one) => (one.public || hasAccessRule(one)) && isOtherSpelling(sent, one));
  return route && `the path is another spelling of ${route.path ?? '/'}, which has its own access rules`;
}

function viewOf(
  { path = '/', exact = false, headers = {} }: SiteRoute,
  at: string,
): NonNullable<RouteTrace['route']> {
  return { at, path, exact, headers: Object.keys(headers) };
}

function refusedRewrite(route: SiteRoute | undefined, { sent }: Parsed): RouteTrace | undefined {
  const doubt = route?.rewrite === undefined ? undefined : ambiguityOf(sent);
  return doubt === undefined ? undefined : answer(400, `${doubt}, so it can't be rewritten`);
}

/** `end`, unless one of the rules before it refuses. */
function after(rules: readonly TracedRule[], end: RouteTrace): RouteTrace {
  const refusing = rules.find(({ result }) => result === 'refuses');
  if (refusing === undefined) return { ...end, rules: [...rules, ...end.rules] };
  const refusal = answer(refusing.status ?? 0, refusals[refusing.rule] ?? refusing.text);
  return { ...refusal, rules: rules.slice(0, rules.indexOf(refusing) + 1) };
}

function endOf({ backends = {} }: BalancerParams, route: CompiledRoute, request: Parsed): RouteTrace {
  const { origin, shares, redirect, redirectStatus = 302, keepPath } = route;
  if (redirect !== undefined) {
    const location = keepPath ? redirect + request.sent + request.query : redirect;
    return answer(redirectStatus, `the ${origin === 'spec' ? 'route' : 'virtual host'} redirects`, location);
  }
  if (shares.length === 0) return answer(404, 'no route matches');
  const traced = shares.map(([name, percent]) => ({ name, percent, servers: serverWords(backends[name]) }));
  const used = traced.filter(({ percent }) => percent > 0);
  return proxied(used, route.inForce, route, request);
}

function proxied(
  backends: readonly TracedBackend[],
  rules: Rules,
  route: SiteRoute | undefined,
  { sent, query }: Parsed,
): RouteTrace {
  const path = route?.rewrite === undefined ? sent : rewritten(sent, route, route.rewrite);
  return { rules: backendRules(rules), backends, path: path + query };
}
