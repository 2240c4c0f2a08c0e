import { firstOfEach } from '../../base/maps.js';
import { type CountedLimit, limitsOf } from '../routing/rate-limits.js';
import type { CompiledRoute } from '../routing/routes.js';
import type { ConsumerRule, Rules, VirtualHost } from '../routing/sites.js';

/** A header to set. Without a value, it is removed. */
export interface Header {
  readonly name: string;
  readonly value?: string | undefined;
}

/** The rules in force on a route, as templates print them. It has no passwords, and no values of request headers. */
export interface Policy {
  /** The lists of addresses that it has: `deny`, `allow`, and `except` of the maintenance page. */
  readonly networks: Readonly<Record<string, readonly string[]>>;
  readonly clientCertificates: Rules['clientCertificates'];
  /** The id of the route whose passwords count. */
  readonly passwords: string | undefined;
  readonly consumers: ConsumerRule | undefined;
  /** Undefined: none. */
  readonly limits: readonly CountedLimit[] | undefined;
  /** The server that is asked about each request. */
  readonly checker: Checker | undefined;
  /** Their values are keys in the private file. */
  readonly requestHeaders: readonly Header[];
  readonly responseHeaders: readonly Header[];
  readonly hsts: string | undefined;
  readonly cors: Rules['cors'];
  /** The message, while the page is on. */
  readonly maintenance: string | undefined;
  readonly readTimeout: string | undefined;
}

interface Checker {
  readonly backend: string;
  readonly path: string;
  readonly isLogin: boolean;
  readonly copyHeaders: readonly string[];
}

function ruleLevels(site: VirtualHost, route: CompiledRoute): readonly Rules[] {
  return route.origin === 'login' ? [] : [route, site];
}

/** Undefined: that of the route's backend applies. */
export function readTimeoutOf(site: VirtualHost, route: CompiledRoute): string | undefined {
  const timed = ruleLevels(site, route).find(
    (level) => level.readTimeout || (level.stream && route.inForce.stream),
  );
  return timed && (timed.readTimeout ?? '1h');
}

/** `id` and `siteId` name the route and its virtual host in the private file. */
export function compilePolicy(site: VirtualHost, route: CompiledRoute, id: string, siteId: string): Policy {
  const { deny, allow, clientCertificates, passwords, hsts, cors, maintenance } = route.inForce;
  const [levels, limits] = [ruleLevels(site, route), limitsOf(site, route)];
  const ownerOf = (level: Rules): string => (level === site ? siteId : id);
  const checker = route.shares.length > 0 ? checkerOf(route.inForce) : undefined;
  const request = levels.flatMap((level) =>
    Object.entries(level.requestHeaders ?? {}).map(([name, value], index) =>
      header(name, value === '' ? '' : `${ownerOf(level)}_${index}`),
    ),
  );
  if (passwords && !checker?.copyHeaders.includes('Authorization')) request.push(header('Authorization'));
  const response = levels.flatMap(({ responseHeaders = {} }) =>
    Object.entries(responseHeaders).map(([name, value]) => header(name, String(value).replace(/\r?\n/g, ''))),
  );
  if (cors) {
    response.push(header('Access-Control-Allow-Credentials', cors.credentials ? 'true' : ''));
    response.push(header('Access-Control-Expose-Headers', cors.exposeHeaders?.join(', ')));
  }
  const { except, enabled, message = 'We will be back soon.' } = maintenance ?? {};
  const hstsFlags = `${hsts?.subdomains ? '; includeSubDomains' : ''}${hsts?.preload ? '; preload' : ''}`;
  return {
    networks: {
      ...(deny && { deny: [...new Set(deny)] }),
      ...(allow && { allow }),
      ...(except && { except }),
    },
    clientCertificates,
    passwords: passwords && ownerOf(route.passwords ? route : site),
    consumers: route.inForce.consumers,
    limits: limits.length > 0 ? limits : undefined,
    checker,
    requestHeaders: firstOfEach(request, ({ name }) => name.toLowerCase()),
    responseHeaders: firstOfEach(response, ({ name }) => name.toLowerCase()),
    hsts: hsts && `max-age=${hsts.days * 86_400}${hstsFlags}`,
    cors: cors && { methods: ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'], ...cors },
    maintenance: enabled ? message : undefined,
    readTimeout: readTimeoutOf(site, route),
  };
}

function header(name: string, value = ''): Header {
  return { name, value: value.trim() || undefined };
}

function checkerOf({ login, forwardAuth }: Rules): Checker | undefined {
  if (login === undefined)
    return forwardAuth && { path: '/', copyHeaders: [], ...forwardAuth, isLogin: false };
  // Keycloak reports a group by its path.
  const groups = login.groups?.flatMap((group) => [group, `/${group}`]).map(encodeURIComponent);
  const query = groups
    ? `?allowed_groups=${groups.join().replaceAll('%20', '+').replaceAll("'", '%27')}`
    : '';
  return { backend: login.backend, path: `/oauth2/auth${query}`, isLogin: true, copyHeaders: [] };
}
