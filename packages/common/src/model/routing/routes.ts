import { memoizeByIdentity } from '../../base/memoize.js';
import { levelsOf, type Rules, type SiteRoute, type VirtualHost } from './sites.js';

/** A route of a virtual host, as load balancers match it. Its own fields are those of the spec. */
export interface CompiledRoute extends SiteRoute {
  /** `login`: the pages of oauth2-proxy. `fallback`: the requests that no other route matches. */
  readonly origin: 'login' | 'spec' | 'fallback';
  /** Its index in the spec's `routes`; -1 for the other origins. */
  readonly position: number;
  readonly path: string;
  /** The percentage of requests for each backend. Empty: the load balancer answers by itself. */
  readonly shares: readonly (readonly [backend: string, percent: number])[];
  /** Its own rules, and those that it inherits. */
  readonly inForce: Rules;
}

/** The routes of a virtual host. The first that matches counts, and the last matches every request. */
export const compileRoutes: (site: VirtualHost) => readonly CompiledRoute[] = memoizeByIdentity((site) => {
  const compile = (route: SiteRoute, origin: CompiledRoute['origin'], position = -1): CompiledRoute => {
    const { path = '/', backend, split = {} } = route;
    const shares = Object.entries(backend === undefined ? split : { [backend]: 100 });
    const inForce = origin === 'login' ? loginRules(site) : rulesInForce(site, route);
    return { ...route, origin, position, path, shares, inForce };
  };
  const { routes = [], backend, split, splitBy, redirect, redirectStatus, keepPath } = site;
  const login = levelsOf(site).find((level) => level.login)?.login;
  return [
    ...(login ? [compile({ path: '/oauth2', backend: login.backend }, 'login')] : []),
    ...routes.map((route, position) => compile(route, 'spec', position)),
    compile({ backend, split, splitBy, redirect, redirectStatus, keepPath }, 'fallback'),
  ];
});

/** The same without the pages of oauth2-proxy. */
export function applicationRoutes(site: VirtualHost): CompiledRoute[] {
  return compileRoutes(site).filter(({ origin }) => origin !== 'login');
}

/** Clients that one route lets in must be able to log in. */
function loginRules({ routes = [], deny, allow, clientCertificates, hsts }: VirtualHost): Rules {
  return {
    ...(deny && { deny }),
    ...(allow && !routes.some((route) => route.allow) && { allow }),
    ...(clientCertificates && !routes.some((route) => route.clientCertificates) && { clientCertificates }),
    ...(hsts && { hsts }),
  };
}

function rulesInForce(site: Rules, route: SiteRoute): Rules {
  const { allow, passwords, consumers, clientCertificates, login, forwardAuth, ...others } = site;
  const asksOthers = route.login !== undefined || route.forwardAuth !== undefined;
  const inherited = {
    ...(allow && { allow }),
    ...(passwords && { passwords }),
    ...(consumers && { consumers }),
    ...(clientCertificates && { clientCertificates }),
    ...(login && !asksOthers && { login }),
    ...(forwardAuth && !asksOthers && { forwardAuth }),
  };
  const merged = (key: 'requestHeaders' | 'responseHeaders'): Rules => {
    const all = [...Object.entries(site[key] ?? {}), ...Object.entries(route[key] ?? {})];
    const byName = new Map(all.map((header) => [header[0].toLowerCase(), header]));
    return all.length === 0 ? {} : { [key]: Object.fromEntries(byName.values()) };
  };
  return {
    ...others,
    ...(route.public !== true && inherited),
    ...route,
    ...(site.deny && route.deny && { deny: [...site.deny, ...route.deny] }),
    ...merged('requestHeaders'),
    ...merged('responseHeaders'),
  };
}
