// The part of HAProxy's map that leads from a request to its route.

import { type BalancerParams, withSlash } from '../routing/sites.js';
import { isSpelled, type NamedRoute, type NamedSite } from './balancer.js';
import { poolOf } from './haproxy-pools.js';

/** No host name has a colon. */
export const keyOf = ({ number, redirectsToHttps }: NamedSite): string =>
  `:${number}${redirectsToHttps ? 's' : ''}`;

/** The value in the map for a route that does more than choose a pool. */
export const nameOf = (site: NamedSite, { index }: NamedRoute): string => `route.${site.number}.${index}`;

/** The routes that the map can't lead straight to a pool. */
export function ruledRoutes({ routes, uses }: NamedSite): readonly NamedRoute[] {
  if (uses.includes('access') || uses.includes('maxBodySize') || routes.some(({ route }) => route.headers))
    return routes;
  return routes.filter(({ route, tag }) => route.backend === undefined || tag !== '');
}

/**
 * The checks refuse a route below an earlier one, so the longest match is also the first. `rulesOf`: the entries for a
 * route's rules.
 */
export function* siteEntries(
  site: NamedSite,
  params: BalancerParams,
  rulesOf: (route: NamedRoute) => readonly string[],
): Generator<string> {
  const key = keyOf(site);
  for (const host of site.site.hosts) yield `${host.toLowerCase().replace(/^\*\.(.+)/, '$1:below')} ${key}`;
  const ruled = new Set(ruledRoutes(site));
  let isCovered = false;
  for (const named of site.routes) {
    const { path, exact, headers, backend } = named.route;
    const name = ruled.has(named) ? nameOf(site, named) : `${backend}_pool`;
    if (!headers && !isCovered) yield `${key}${exact ? `${path}/?` : withSlash(path)} ${name}`;
    isCovered ||= !headers && path === '/' && !exact;
    if (!ruled.has(named)) continue;
    yield* rulesOf(named);
    if (backend !== undefined) yield `${name}:pool ${poolOf(site.site, named.route, backend, params).name}`;
  }
}

/**
 * These spare most requests the patterns for other spellings. A path without special characters can only be misspelled
 * by its case or its last slash. That is ruled out if its lower case leads to no entry, or to the request's own route.
 */
export function spellingEntries(site: NamedSite): string[] {
  const spelled = site.routes
    .filter(({ route }) => isSpelled(route))
    .map((named) => {
      const { path, exact } = named.route;
      const start = withSlash(path).toLowerCase();
      return { named, path, exact, keys: exact ? [`${start}?`, `${start}/?`] : [start] };
    });
  return spelled.flatMap((own) =>
    own.keys.map((key) => {
      const resemblesAnother = spelled.some(
        (other) =>
          other !== own &&
          other.keys.some((start) => key.startsWith(start)) &&
          (other.exact || !withSlash(own.path).startsWith(withSlash(other.path))),
      );
      return `~${keyOf(site)}${key} ${resemblesAnother ? 'none' : nameOf(site, own.named)}`;
    }),
  );
}
