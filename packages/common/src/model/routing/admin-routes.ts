// The routes that keep the administration of an identity server to some networks.

import { withinNetworksFilter } from '../template/networks-filter.js';
import { coversPath, type SiteRoute, type VirtualHost } from './sites.js';

/** Keycloak's admin console and API, and the realm of its administrators. */
export const adminPaths: readonly string[] = [
  '/admin',
  '/realms/master',
  '/.well-known/oauth-authorization-server/realms/master',
];

const privateNetworks = [
  ...['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '127.0.0.0/8'],
  ...['fc00::/7', '::1'],
];

/** In the `allow` of an implied route. Only the load balancer's node knows their addresses. */
export const allNodes = 'nodes';

/** `allow` can't be empty, and no client has this address. */
export const nobody = '0.0.0.0';

/** The value of `allow` for that of the parameter `adminNetworks`. */
export function allowListOf(adminNetworks: readonly string[]): string[] {
  return [...new Set(adminNetworks.flatMap((one) => (one === 'private' ? privateNetworks : one)))];
}

/** The clients that are in both lists. */
function inBoth(networks: readonly string[], others: readonly string[] = networks): string[] {
  const both = [
    ...withinNetworksFilter(networks, others),
    ...withinNetworksFilter(others, networks),
    ...(networks.includes(allNodes) && others.includes(allNodes) ? [allNodes] : []),
  ];
  return both.length === 0 ? [nobody] : [...new Set(both)];
}

const bare = (path: string): string => path.replace(/\/$/, '');

/**
 * The virtual host in which only `networks` reach the admin paths through these backends; the same object if nothing
 * leads there. Each request keeps its destination and its other rules.
 */
export function withAdminRoutes(
  site: VirtualHost,
  backends: ReadonlySet<string>,
  networks: readonly string[],
): VirtualHost {
  const { backend, split, splitBy } = site;
  const fallback = { ...(backend && { backend }), ...(split && { split }), ...(splitBy ? { splitBy } : {}) };
  const routes: SiteRoute[] = [];
  let isChanged = false;
  for (const route of [...(site.routes ?? []), fallback] as SiteRoute[]) {
    const { path: outside = '/', rewrite, exact } = route;
    const inside = rewrite ?? outside;
    const leadsThere = [route.backend ?? [], Object.keys(route.split ?? {})]
      .flat()
      .some((one) => backends.has(one));
    const allow = inBoth(networks, route.allow ?? (route.public ? undefined : site.allow));
    const isWithin = leadsThere && adminPaths.some((path) => coversPath({ path }, inside));
    const below = leadsThere && !isWithin && !exact ? adminPaths : [];
    for (const admin of below.filter((one) => coversPath({ path: inside }, one))) {
      const path = bare(outside) + admin.slice(bare(inside).length);
      if (routes.some((earlier) => !earlier.headers && !earlier.exact && coversPath(earlier, path))) continue;
      routes.push({ ...route, path, ...(rewrite && { rewrite: admin }), allow, implied: 'route' });
      isChanged = true;
    }
    if (route !== fallback) routes.push(isWithin ? { implied: 'allow', ...route, allow } : route);
    isChanged ||= isWithin;
  }
  return isChanged ? { ...site, routes } : site;
}

/** Parameters that may be those of a load balancer. */
type WithSites = { readonly sites?: unknown };

function impliedRoutes({ sites }: WithSites): SiteRoute[] {
  const all = Array.isArray(sites) ? (sites as (VirtualHost | null)[]) : [];
  return all
    .flatMap((site) => (Array.isArray(site?.routes) ? site.routes : []))
    .filter((one) => one?.implied);
}

function withRoutes<T extends WithSites>(params: T, change: (route: SiteRoute) => SiteRoute | []): T {
  if (impliedRoutes(params).length === 0) return params;
  const sites = (params.sites as VirtualHost[]).map((site) =>
    site.routes ? { ...site, routes: site.routes.flatMap((one) => (one.implied ? change(one) : one)) } : site,
  );
  return { ...params, sites };
}

/** What the schema of a load balancer describes. */
export function withoutImpliedRoutes<T extends WithSites>(params: T): T {
  return withRoutes(params, () => []);
}

/** Whether they need `withNodeAddresses`. */
export function allowsNodes(params: WithSites): boolean {
  return impliedRoutes(params).some(({ allow }) => allow?.includes(allNodes));
}

/** Replaces `allNodes`. Addresses that are allowed anyway are left out, so that most new nodes cause no reload. */
export function withNodeAddresses<T extends WithSites>(params: T, addresses: readonly string[]): T {
  return withRoutes(params, ({ allow = [], ...route }) => {
    const known = withinNetworksFilter(addresses, allow);
    const all = allow.flatMap((one) =>
      one === allNodes ? addresses.filter((own) => !known.includes(own)) : one,
    );
    return { ...route, allow: all.length === 0 ? [nobody] : all };
  });
}
