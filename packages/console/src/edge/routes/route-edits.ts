import {
  accessRules,
  type Backend,
  coversPath,
  hasAccessRule,
  type Rules,
  routeFor,
  ruleNames,
  type SiteRoute,
  siteFor,
  type VirtualHost,
} from '@shoal/common/routing';
import { type BalancerEditor, hasMatch, isSame, type RouteAddress, refusal } from './balancer-editor.js';

/** The name of an existing backend, or a new one. */
export type BackendChoice = string | Backend;

/** The backend's name, after adding it if it is new. */
export function backendName(editor: BalancerEditor, backend: BackendChoice): string {
  return typeof backend === 'string' ? backend : editor.addBackend(backend);
}

function pick<T extends object>(from: T, keys: readonly string[]): Partial<T> {
  return Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key))) as Partial<T>;
}

/** The rules of what has served the requests so far, which a new virtual host or route must not lose. */
function copiedRules(editor: BalancerEditor, from: Rules, source: string, target: string): Rules {
  const rules = pick(from, [...ruleNames, 'clientCa']);
  const names = Object.keys(rules).join(', ');
  if (names) editor.warnings.add(`The rules of ${source} are copied to ${target}: ${names}`);
  return rules;
}

/** Adds a virtual host. `certificate`: the name of one that is stored, or that the revision creates. */
export function addHost(
  editor: BalancerEditor,
  hosts: readonly string[],
  choice: BackendChoice,
  certificate?: string,
): void {
  const backend = backendName(editor, choice);
  editor.update('sites', (sites = []) => {
    const named = sites.map((site) => ({
      ...site,
      hosts: site.hosts.filter((host) => typeof host === 'string'),
    }));
    const taken = hosts.find((host) => siteFor(named, host)?.host.toLowerCase() === host);
    if (taken)
      throw refusal(`The name ${taken} is already used. Add a route to its virtual host instead`, 'hosts');
    // If the names had different rules, the plan reports those that are lost.
    const [wildcard] = hosts.flatMap((host) => siteFor(named, host) ?? []);
    const rules = wildcard && copiedRules(editor, wildcard.site, wildcard.host, hosts.join(', '));
    for (const { path = '/' } of wildcard?.site.routes?.filter(hasAccessRule) ?? [])
      editor.weakenedRules.add(`${hosts[0]}${path} won’t have the rules of ${wildcard?.host}${path}`);
    return [...sites, { hosts, ...(certificate && { tls: { certificate } }), backend, ...rules }];
  });
}

/** The route that gets the requests for a new one so far. */
function parentRoute({ routes = [] }: VirtualHost, { path = '/', exact }: SiteRoute): SiteRoute | undefined {
  return routeFor(
    routes.filter((route) => exact || !route.exact),
    path,
    new Map(),
  );
}

/** The first match counts, so a route goes before its parent. */
function withRoute(editor: BalancerEditor, site: VirtualHost, route: SiteRoute): VirtualHost {
  const {
    routes = [],
    hosts: [host],
  } = site;
  const parent = parentRoute(site, route);
  const rules = parent && copiedRules(editor, parent, `${host}${parent.path ?? '/'}`, `${host}${route.path}`);
  const at = parent ? routes.indexOf(parent) : routes.length;
  return { ...site, routes: [...routes.slice(0, at), { ...route, ...rules }, ...routes.slice(at)] };
}

/** Adds a route to a virtual host. Without `hosts`: to the parameter `paths`, which only takes a service. */
export function addRoute(
  editor: BalancerEditor,
  hosts: readonly string[],
  route: { readonly path: string; readonly rewrite?: string },
  choice: BackendChoice,
): void {
  const { path } = route;
  const taken = refusal(`There is a route for ${path} already`, 'path');
  if (hosts.length === 0) {
    editor.update('paths', (paths = []) => {
      if (paths.some((one) => one.path === path)) throw taken;
      return [...paths, { ...route, ...(choice as { service: string; port: number }) }];
    });
    return;
  }
  const backend = backendName(editor, choice);
  editor.updateSite(hosts, (site) => {
    if (site.routes?.some((one) => hasMatch(one, { path, exact: false, headers: {} }))) throw taken;
    return withRoute(editor, site, { ...route, backend });
  });
}

/** Makes sure that a virtual host has this route. A new one sends its requests where they go now. */
export function ensureRoute(
  editor: BalancerEditor,
  site: VirtualHost,
  match: NonNullable<RouteAddress['match']>,
): VirtualHost {
  if (site.routes?.some((route) => hasMatch(route, match))) return site;
  const { path, exact, headers } = match;
  if (Object.keys(headers).length > 0)
    throw refusal(`Not all nodes have the route ${path} with these headers. Use “Change settings”`);
  const parent: SiteRoute = parentRoute(site, match) ?? site;
  const destination = pick(parent, ['backend', 'split', 'splitBy', 'redirect', 'redirectStatus', 'keepPath']);
  if (Object.keys(destination).length === 0)
    throw refusal(`Nothing serves ${path}. Add a route first`, 'path');
  const rest = path.slice((parent.path ?? '/').replace(/\/$/, '').length);
  const rewrite = parent.rewrite && (rest ? parent.rewrite.replace(/\/$/, '') + rest : parent.rewrite);
  return withRoute(editor, site, {
    path,
    ...(exact && { exact }),
    ...destination,
    ...(rewrite && { rewrite }),
  });
}

/** Whether all requests that a route is for are also covered by `outer`, which can be a virtual host. */
export function isWithin(route: SiteRoute, outer: SiteRoute): boolean {
  return (
    route !== outer &&
    !outer.headers &&
    (!outer.exact || route.exact === true) &&
    coversPath(outer, route.path ?? '/')
  );
}

const serviceKeys = ['service', 'backendPort', 'port', 'paths'];

/** Removes a route, or a virtual host with its routes. */
export function removeRoute(editor: BalancerEditor, { hosts, match }: RouteAddress): void {
  if (hosts.length > 0)
    editor.updateSite(hosts, ({ routes = [], ...site }) => {
      const kept = routes.filter((route) => !hasMatch(route, match));
      const removed = routes.find((route) => hasMatch(route, match)) ?? {};
      const next: Rules = { ...site, ...parentRoute({ ...site, routes: kept }, removed) };
      // The plan reports the rules that have no successor.
      for (const rule of accessRules.filter(
        (one) => removed[one] && next[one] && !isSame(removed[one], next[one]),
      ))
        editor.weakenedRules.add(
          `${hosts[0]}${match?.path} loses its own rule ${rule}, and gets a different one`,
        );
      return match && { ...site, ...(kept.length > 0 && { routes: kept }) };
    });
  else if (match) editor.update('paths', (paths) => paths?.filter(({ path }) => path !== match.path));
  else for (const key of serviceKeys) editor.update(key, () => undefined);
}

/**
 * Replaces the parameters `service` and `paths` with a virtual host. Only that can have rules, and those parameters
 * would be a way around them. `ports`: the main port of each service.
 */
export function convertToHost(
  editor: BalancerEditor,
  hosts: readonly string[],
  ports: Readonly<Record<string, number>>,
): void {
  const { params } = editor;
  const { service, paths = [] } = params;
  if (!service) throw refusal(`The load balancer doesn’t have the parameter service on all nodes`);
  const backendKeys = ['sticky', 'stickyCookie', 'checkPath', 'checkHost'];
  const moved = [...serviceKeys, ...backendKeys, 'serverName'];
  const overridden = moved.find((key) => editor.isOverridden(key));
  if (overridden)
    throw refusal(`Some nodes have their own ${overridden}. Add the virtual host in the spec’s editor`);
  const { sticky, stickyCookie, checkPath, checkHost } = params;
  const add = (service: string, port: number, isMain = false) =>
    editor.addBackend({
      service,
      port,
      ...(sticky !== undefined && { sticky }),
      ...(isMain && stickyCookie !== undefined && { stickyCookie }),
      ...(Boolean(checkPath) && { checkPath, checkHost: checkHost || service }),
    });
  const backend = add(service, params.backendPort ?? params.port ?? ports[service] ?? 0, true);
  const routes = [...paths]
    .sort((one, other) => other.path.length - one.path.length)
    .map(({ service, port, ...route }) => ({ ...route, backend: add(service, port) }));
  for (const key of moved) editor.update(key, () => undefined);
  editor.update('sites', (sites = []) => [
    ...sites,
    { hosts, backend, ...(routes.length > 0 && { routes }) },
  ]);
  editor.warnings.add(
    `The service ${service} will only be served at ${hosts.join(', ')}. Other names and addresses will get a 404`,
  );
  if (sticky === 'cookie') editor.warnings.add('Clients with a sticky cookie may move to another node once');
}
