import { applicationRoutes } from '../routing/routes.js';
import {
  accessRules,
  type Backend,
  type BalancerParams,
  coversPath,
  routeFor,
  type SiteRoute,
  type VirtualHost,
} from '../routing/sites.js';
import type { Balancer } from './balancers.js';

/** An access path through a load balancer that reaches a backend without the rule that guards it on another. */
export interface RuleBypass {
  /** The load balancer that has this access path. */
  readonly service: string;
  /** For people: what is open, and how to close it. */
  readonly text: string;
}

/** Requests that one route sends to its backends. */
interface AccessPath {
  readonly balancer: Balancer;
  /** Where it is in the parameters. */
  readonly kind: 'site' | 'fallback' | 'tcp';
  /** A host name, or for `tcp` a port. */
  readonly name: string;
  /** All routes of its host name in their order, with the one for the remaining requests. */
  readonly routes: readonly SiteRoute[];
  readonly route: SiteRoute;
  /** The access rules in force. */
  readonly rules: readonly string[];
  readonly targets: readonly Target[];
}

/** A service or a server. Parts that are undefined can be anything. */
interface Target {
  readonly name: string;
  readonly port?: number | undefined;
  readonly hostHeader?: string | undefined;
}

/**
 * Each access path that gets around an access rule: another virtual host, the parameters `service` and `paths`, or a `tcp`
 * port, on the same load balancer or another. Those with `public: true`, or with a rule of their own, are intended.
 */
export function ruleBypasses(balancers: readonly Balancer[]): RuleBypass[] {
  const accessPaths = balancers.flatMap(accessPathsOf);
  const guardsNear = indexByPath(
    accessPaths.filter(({ rules, route }) => rules.length > 0 && !isOnlyImplied(rules, route)),
  );
  const found = accessPaths
    .filter((access) => access.route.public !== true && access.rules.every((rule) => rule === 'deny'))
    .flatMap((access) => {
      for (const guard of guardsNear(access)) {
        // Another list of denied addresses is no substitute for a password, but it is one for a list.
        if (access.rules.length > 0 && guard.rules.every((rule) => rule === 'deny')) continue;
        const target = access.targets.find((one) =>
          guard.targets.some((other) => isSame(one, other, access, guard)),
        );
        const path = target && sharedPath(access, guard);
        if (target !== undefined && path !== undefined) return describe(access, guard, target, path);
      }
      return [];
    });
  return [...new Map(found.map((one) => [one.text, one])).values()];
}

/** The access rules that guard a service, each with its load balancer. Logins come first. */
export function guardsOfService(
  service: string,
  balancers: readonly Balancer[],
): { readonly balancer: string; readonly text: string }[] {
  return balancers
    .flatMap(accessPathsOf)
    .filter(({ route }) => !route.implied)
    .filter(({ rules, targets }) => rules.length > 0 && targets.some(({ name }) => name === service))
    .toSorted((a, b) => +b.rules.includes('login') - +a.rules.includes('login'))
    .map(({ balancer, name, route, rules }) => ({
      balancer: balancer.service,
      text: `the rule ${rules.includes('login') ? 'login' : rules.at(-1)} of ${name}${route.path ?? '/'} on ${balancer.service}`,
    }));
}

/** `adminAccessWarnings` reports the ways around such a rule. */
function isOnlyImplied(rules: readonly string[], { implied }: SiteRoute): boolean {
  return implied !== undefined && rules.length === 1;
}

/** Where an access path begins at its backend. */
function startOf({ route }: AccessPath): string {
  return route.rewrite ?? route.path ?? '/';
}

/** Finds the access paths that can share a path with another: those with the same first segment, or without one. */
function indexByPath(all: readonly AccessPath[]): (access: AccessPath) => readonly AccessPath[] {
  const segmentOf = (access: AccessPath): string => startOf(access).split('/')[1] ?? '';
  const bySegment = new Map(all.map((access): [string, AccessPath[]] => [segmentOf(access), []]));
  for (const access of all) bySegment.get(segmentOf(access))?.push(access);
  return (access) =>
    segmentOf(access) === ''
      ? all
      : [segmentOf(access), ''].flatMap((segment) => bySegment.get(segment) ?? []);
}

function accessPathsOf(balancer: Balancer): AccessPath[] {
  const { sites = [], backends = {}, tcp = [] } = balancer.params;
  const targetsOf = (names: readonly string[]) => names.flatMap((name) => targetsIn(backends[name]));
  const ofSite = (site: VirtualHost): AccessPath[] => {
    const routes = applicationRoutes(site);
    return routes.map((route) => {
      const rules = accessRules.filter((rule) => route.inForce[rule] !== undefined);
      const targets = targetsOf(route.shares.flatMap(([name, percent]) => (percent > 0 ? name : [])));
      return { balancer, kind: 'site', name: site.hosts[0] ?? '', routes, route, rules, targets };
    });
  };
  const ofPort = (entry: (typeof tcp)[number]): AccessPath => {
    const names = [entry, ...(entry.routes ?? [])].flatMap(({ backend }) => backend ?? []);
    const route = {};
    const name = String(entry.listenPort);
    return { balancer, kind: 'tcp', name, routes: [route], route, rules: [], targets: targetsOf(names) };
  };
  return [...sites.flatMap(ofSite), ...fallbackPaths(balancer), ...tcp.map(ofPort)];
}

function fallbackPaths(balancer: Balancer): AccessPath[] {
  const { service, paths = [], port, backendPort = port }: BalancerParams = balancer.params;
  if (!service) return [];
  const longestFirst = [...paths].sort((one, other) => other.path.length - one.path.length);
  const routes = [...longestFirst, { path: '/', service, port: backendPort }];
  return routes.map((route) => {
    const targets = [{ name: route.service, port: route.port }];
    return { balancer, kind: 'fallback', name: '', routes, route, rules: [], targets };
  });
}

function targetsIn({ service, port, servers = [], hostHeader }: Backend = {}): Target[] {
  if (service !== undefined) return [{ name: service, port, hostHeader }];
  return servers.map(({ address }) => ({
    name: /^\{ address: (.+) \}$/.exec(address)?.[1] ?? address.toLowerCase(),
    hostHeader,
  }));
}

function isSame(one: Target, other: Target, access: AccessPath, guard: AccessPath): boolean {
  const agree = <T>(a: T, b: T) => a === undefined || b === undefined || a === b;
  if (one.name !== other.name || !agree(one.port, other.port) || !agree(one.hostHeader, other.hostHeader))
    return false;
  const isLocal = /^(127\.[\d.]+|localhost|\[::1\]):/.test(one.name);
  return !isLocal || access.balancer.nodes.some((node) => guard.balancer.nodes.includes(node));
}

/** A path of the backend that both access paths reach. */
function sharedPath(access: AccessPath, guard: AccessPath): string | undefined {
  const starts = [guard, access].map(startOf);
  // An exact route may take the path itself, but not what is below it.
  const samples = starts.flatMap((path) => [path, `${path.replace(/\/$/, '')}/*`]);
  return samples.find((path) => [access, guard].every((one) => requestedPath(one, path) !== undefined));
}

/** What a client asks for, so that the backend gets this path by this access path. Undefined: nothing leads there. */
function requestedPath({ route, routes }: AccessPath, atBackend: string): string | undefined {
  const { path = '/', rewrite = path, exact, headers = {} } = route;
  if (!coversPath({ path: rewrite, exact }, atBackend)) return undefined;
  const rest = atBackend.slice(rewrite.replace(/\/$/, '').length);
  const requested = exact || rest === '' ? path : path.replace(/\/$/, '') + rest;
  const sent = new Map(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  return routeFor(routes, requested, sent) === route ? requested : undefined;
}

function describe(access: AccessPath, guard: AccessPath, target: Target, path: string): RuleBypass {
  const { service } = access.balancer;
  const guardedBy = guard.balancer.service;
  const [place, remedy] = {
    site: [
      `at ${access.name}${requestedPath(access, path)}`,
      'Add a rule there, or a route with "public: true" if it should be open',
    ],
    fallback: [
      'at its IP address and at every name without a virtual host',
      'Replace its parameters service and paths with a virtual host',
    ],
    tcp: [`on TCP port ${access.name}`, 'Remove that port from its parameter tcp'],
  }[access.kind];
  const rule = `the rule ${guard.rules.at(-1)} of ${guard.name}${requestedPath(guard, path)}`;
  const owner = guardedBy === service ? '' : ` on ${guardedBy}`;
  const text = `${service} serves ${path} of ${target.name} ${place}, without ${rule}${owner}. ${remedy}`;
  return { service, text };
}
