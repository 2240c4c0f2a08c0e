import { applicationRoutes, type CompiledRoute } from '../routing/routes.js';
import {
  type BalancerParams,
  coversPath,
  hasAccessRule,
  levelsOf,
  type Rules,
  type VirtualHost,
  withSlash,
} from '../routing/sites.js';
import { type CheckContext, httpBackendMistakes, type Mistakes } from './check-backends.js';
import { ruleMistakes } from './check-rules.js';

const mostRoutes = 500;
/** nginx needs up to 20 KB of configuration for each route that sets headers. */
const mostWithHeaders = 150;

/** For the parameter `sites`. */
export function* sitesMistakes(context: CheckContext): Mistakes {
  const { sites = [] } = context.params;
  yield* hostMistakes(context.params);
  const setsHeaders = (rules: Rules): unknown =>
    rules.passwords ??
    rules.login ??
    rules.forwardAuth ??
    rules.requestHeaders ??
    rules.responseHeaders ??
    rules.cors;
  const count = sites.flatMap(({ routes = [] }) => routes).length;
  const withHeaders = sites.flatMap((site) => levelsOf(site).filter((one) => [site, one].some(setsHeaders)));
  if (count > mostRoutes)
    yield `sites: expected at most ${mostRoutes} routes in all virtual hosts together, found ${count}; use several load balancers`;
  if (withHeaders.length > mostWithHeaders)
    yield `sites: expected at most ${mostWithHeaders} virtual hosts and routes with passwords, login, forwardAuth, cors or headers to set, found ${withHeaders.length}; use several load balancers`;
  if (count > mostRoutes || withHeaders.length > mostWithHeaders) return;
  for (const [number, site] of sites.entries()) yield* siteMistakes(context, `sites.${number}`, site);
}

function* hostMistakes({ sites = [], serverName = '', tlsCertificates = [] }: BalancerParams): Mistakes {
  const names = [serverName, ...tlsCertificates.map((other) => other.serverName)].join(' ').toLowerCase();
  const owners = new Map(names.match(/\S+/g)?.map((name) => [name, 'serverName or tlsCertificates']));
  for (const [number, { hosts }] of sites.entries()) {
    for (const [index, host] of hosts.entries()) {
      const owner = owners.get(host.toLowerCase());
      if (owner !== undefined)
        yield `sites.${number}.hosts.${index}: host name "${host}" is already used by ${owner}`;
      else
        owners.set(
          host.toLowerCase(),
          `sites[${number}]; list each name once, and use routes to divide a virtual host`,
        );
    }
  }
}

function* siteMistakes(context: CheckContext, at: string, site: VirtualHost): Mistakes {
  const routes = applicationRoutes(site);
  const written = routes.slice(0, -1);
  const open = written.filter((route) => !route.public && !route.redirect && !hasAccessRule(route));
  for (const route of written) {
    yield* ruleMistakes(context, `${at}.routes.${route.position}`, site, route);
    for (const other of hasAccessRule(route) ? open.filter((one) => leadsTo(one, route)) : [])
      yield `${at}.routes.${other.position}: this route also leads to ${route.path}, without the access rules of routes[${route.position}]; give it its own rules, or "public: true"`;
  }
  yield* ruleMistakes(context, at, site, site);
  for (const route of routes) {
    const place = route.origin === 'spec' ? `${at}.routes.${route.position}` : at;
    yield* destinationMistakes(context, place, route, routes.length === 1);
    yield* redirectMistakes(place, route);
    yield* pathMistakes(place, route, written);
  }
}

/** Whether a route gets requests for the paths of a guarded one: because it is earlier, or by its rewrite. */
function leadsTo(route: CompiledRoute, guarded: CompiledRoute): boolean {
  const [own, outside] = [withSlash(route.path), withSlash(guarded.path)];
  const isAbove = !route.exact && route.headers !== undefined && outside.startsWith(own);
  const isWithin = guarded.exact ? own === outside : own.startsWith(outside);
  if (route.position < guarded.position && (isWithin || isAbove)) return true;
  if (route.rewrite === undefined || route.backend !== guarded.backend) return false;
  const [rewritten, inside] = [withSlash(route.rewrite), withSlash(guarded.rewrite ?? guarded.path)];
  return rewritten.startsWith(inside) || (!route.exact && inside.startsWith(rewritten));
}

function* destinationMistakes(
  context: CheckContext,
  at: string,
  route: CompiledRoute,
  isAlone: boolean,
): Mistakes {
  const { backend, split, splitBy, redirect } = route;
  const count = [backend, split, redirect].filter((one) => one !== undefined).length;
  if (count > 1) yield `${at}: expected only one of backend, split and redirect`;
  if (count === 0 && route.origin === 'spec') yield `${at}: a route needs backend, split or redirect`;
  if (count === 0 && isAlone) yield `${at}: a virtual host needs backend, split, redirect or routes`;
  if (backend !== undefined) yield* httpBackendMistakes(context, `${at}.backend`, backend, 'PORT');
  for (const name of Object.keys(split ?? {}))
    yield* httpBackendMistakes(context, `${at}.split.${name}`, name);
  const total = Object.values(split ?? {}).reduce((sum, share) => sum + share, 0);
  if (split && total !== 100) yield `${at}.split: expected shares that add up to 100, found ${total}`;
  if (splitBy && !split) yield `${at}.splitBy: splitBy only works with split`;
}

function* redirectMistakes(
  at: string,
  { redirect, redirectStatus, keepPath, rewrite }: CompiledRoute,
): Mistakes {
  if (redirect && rewrite) yield `${at}.rewrite: rewrite only works with backend or split`;
  if (keepPath && redirect?.endsWith('/'))
    yield `${at}.redirect: with keepPath, leave out the slash at the end`;
  if (!redirect && (redirectStatus || keepPath))
    yield `${at}: redirectStatus and keepPath only work with redirect`;
}

function* pathMistakes(
  at: string,
  { path, exact, position }: CompiledRoute,
  all: readonly CompiledRoute[],
): Mistakes {
  if (path !== '/' && path.endsWith('/') && !exact)
    yield `${at}.path: leave out the slash at the end; a path matches itself and all below it`;
  const [earlier] = all
    .filter((one) => one.position < position && !one.headers && coversPath(one, path))
    .filter((one) => (one.exact ? exact : !/.\/$/.test(one.path)))
    .sort((one, other) => other.path.length - one.path.length);
  if (earlier)
    yield `${at}: this route is never used, because an earlier one matches all requests for ${earlier.path}; move it up`;
}
