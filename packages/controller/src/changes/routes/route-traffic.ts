import {
  getOrAdd,
  hostName,
  type ListedRoute,
  type RouteTable,
  routeFor,
  siteFor,
  type TrafficWindow,
} from '@shoal/common';

/** What one node has counted. Its routes are paths with host names: see `routeName`. */
export type CountedPaths = Pick<TrafficWindow, 'ms' | 'requests' | 'errors' | 'routes'>;

/** Adds the requests that these nodes have counted to the routes that match them, and to their virtual hosts. */
export function withTraffic(table: RouteTable, windows: readonly CountedPaths[]): RouteTable {
  if (windows.length === 0) return { ...table, measuredNodes: 0 };
  const none = () => ({ perSecond: 0, errorsPerSecond: 0 });
  // Logs have no headers, so routes that require one can't be told from the others.
  const measurable = table.routes.filter(
    ({ protocol, match }) => protocol !== 'tcp' && Object.keys(match?.headers ?? {}).length === 0,
  );
  const sums = new Map(measurable.map((route) => [route, none()]));
  const rowsFor = matcher(measurable);
  const unassigned = none();
  for (const { ms, requests, errors, routes = [] } of windows) {
    const add = (sum: typeof unassigned, all: number, failed: number) => {
      sum.perSecond += (1000 * all) / Math.max(ms, 1000);
      sum.errorsPerSecond += (1000 * failed) / Math.max(ms, 1000);
    };
    const rest = { requests, errors };
    for (const { name, served, refused, failed } of routes) {
      const rows = rowsFor(name);
      if (rows.length === 0) continue;
      for (const row of rows) add(getOrAdd(sums, row, none), served + refused + failed, failed);
      rest.requests -= served + refused + failed;
      rest.errors -= failed;
    }
    add(unassigned, rest.requests, rest.errors);
  }
  const routes = table.routes.map((route) => {
    const traffic = sums.get(route);
    // Nodes don't track paths that only ever redirect, so 0 would be wrong.
    return traffic && (route.redirect === undefined || traffic.perSecond > 0) ? { ...route, traffic } : route;
  });
  return { ...table, routes, measuredNodes: windows.length, unassigned };
}

/** Finds the virtual host and the route for `GET shop.example/cart`. */
function matcher(rows: readonly ListedRoute[]): (name: string) => ListedRoute[] {
  const sites = rows.filter(({ match }) => match === undefined);
  const routes = new Map<string | undefined, (ListedRoute['match'] & { row: ListedRoute })[]>();
  for (const row of rows) if (row.match) getOrAdd(routes, row.hosts[0], () => []).push({ ...row.match, row });
  const others = sites.find(({ hosts }) => hosts.length === 0);
  return (name) => {
    const [, host = '', path = '/'] = /^(?:[^ /]* )?([^/]*)(\/.*)?$/s.exec(name) ?? [];
    // Older blueprints log no host name.
    if (host === '' && sites[0] !== others) return [];
    const site = siteFor(sites, hostName(host))?.site ?? others;
    const route = site && routeFor(routes.get(site.hosts[0]) ?? [], path, new Map())?.row;
    return [site ?? [], route ?? []].flat();
  };
}
