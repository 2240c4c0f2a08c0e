import { listed } from '../../base/text/listed.js';
import type { RouteTrace, TracedBackend, TracedRule } from './route-views.js';
import {
  type BalancerParams,
  coversPath,
  type Destination,
  hasAccessRule,
  hostName,
  type Rules,
  routeFor,
  rulesInForce,
  type SiteRoute,
  siteFor,
  type VirtualHost,
} from './sites.js';
import { ambiguityOf, isOtherSpelling, readPath, rewritten } from './spellings.js';
import { backendRules, entryRules, type RuledRequest } from './trace-rules.js';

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
 * What `haproxy` and `nginx-lb` do with a request. It repeats their templates, and routes-differential.test.ts in the lab
 * keeps the three equal.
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

function isSameAuthority(one: string, other: string, isSecure: boolean): boolean {
  const plain = (text: string): string => text.toLowerCase().replace(isSecure ? /:(443)?$/ : /:(80)?$/, '');
  return plain(one) === plain(other);
}

function isGuarded(site: VirtualHost): boolean {
  return [site, ...(site.routes ?? [])].some(hasAccessRule);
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
  const at = `sites.${params.sites?.indexOf(site)}`;
  const login = loginRoute(site);
  const route = routeFor([...(login ? [login] : []), ...routes], request.read, request.headers);
  const rules = route !== undefined && route === login ? loginRules(site) : rulesInForce(site, route);
  const place = route && (route === login ? `${at}.login` : `${at}.routes.${routes.indexOf(route)}`);
  const end = endOf(params, route ?? site, rules, route, request);
  return {
    ...(route && place && { route: viewOf(route, place) }),
    ...(refusedRewrite(route, request) ?? after(entryRules(rules, request, params.maxBodySize), end)),
  };
}

function otherSpelling(routes: readonly SiteRoute[], sent: string): string | undefined {
  if (/^\/[/\\]/.test(sent))
    return 'the path begins with two slashes, so a backend may read a host name there';
  const route = routes.find((one) => (one.public || hasAccessRule(one)) && isOtherSpelling(sent, one));
  return route && `the path is another spelling of ${route.path ?? '/'}, which has its own access rules`;
}

/** The pages of oauth2-proxy. */
function loginRoute(site: VirtualHost): SiteRoute | undefined {
  const backend = [site, ...(site.routes ?? [])].find(({ login }) => login)?.login?.backend;
  return backend === undefined ? undefined : { path: '/oauth2', backend };
}

/** The rules on those pages. Clients that one route lets in must be able to log in. */
function loginRules({ routes = [], deny, allow, clientCertificates, hsts }: VirtualHost): Rules {
  return {
    ...(deny && { deny }),
    ...(allow && !routes.some((route) => route.allow) && { allow }),
    ...(clientCertificates && !routes.some((route) => route.clientCertificates) && { clientCertificates }),
    ...(hsts && { hsts }),
  };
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

function endOf(
  { backends = {} }: BalancerParams,
  { backend, split, redirect, redirectStatus = 302, keepPath }: Destination,
  rules: Rules,
  route: SiteRoute | undefined,
  request: Parsed,
): RouteTrace {
  if (redirect !== undefined) {
    const location = keepPath ? redirect + request.sent + request.query : redirect;
    return answer(redirectStatus, `the ${route ? 'route' : 'virtual host'} redirects`, location);
  }
  const shares = Object.entries(backend === undefined ? (split ?? {}) : { [backend]: 100 });
  if (shares.length === 0) return answer(404, 'no route matches');
  const traced = shares.map(([name, percent]) => {
    const { service, port, servers = [] } = backends[name] ?? {};
    const addresses = servers.map(({ address }) => address);
    return { name, percent, servers: service ? `service ${service}, port ${port}` : listed(addresses, 3) };
  });
  const used = traced.filter(({ percent }) => percent > 0);
  return proxied(used, rules, route, request);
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
