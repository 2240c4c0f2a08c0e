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

/** A way through a load balancer that reaches a path without the access rule that the path has on another way. */
export interface RuleBypass {
  /** The load balancer that has this way. */
  readonly service: string;
  /** For people: what is open, and how to close it. */
  readonly text: string;
}

/** Requests that one route sends to its backends. */
interface Way {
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
 * Each way that gets around an access rule: another virtual host, the parameters `service` and `paths`, or a `tcp`
 * port, on the same load balancer or another. Ways with `public: true`, or with a rule of their own, are intended.
 */
export function ruleBypasses(balancers: readonly Balancer[]): RuleBypass[] {
  const ways = balancers.flatMap(waysOf);
  const guardsNear = indexByPath(ways.filter(({ rules }) => rules.length > 0));
  const found = ways
    .filter((way) => way.route.public !== true && way.rules.every((rule) => rule === 'deny'))
    .flatMap((way) => {
      for (const guard of guardsNear(way)) {
        // Another list of denied addresses is no substitute for a password, but it is one for a list.
        if (way.rules.length > 0 && guard.rules.every((rule) => rule === 'deny')) continue;
        const target = way.targets.find((one) =>
          guard.targets.some((other) => isSame(one, other, way, guard)),
        );
        const path = target && sharedPath(way, guard);
        if (target !== undefined && path !== undefined) return describe(way, guard, target, path);
      }
      return [];
    });
  return [...new Map(found.map((one) => [one.text, one])).values()];
}

/** Where a way begins at its backend. */
function startOf({ route }: Way): string {
  return route.rewrite ?? route.path ?? '/';
}

/** Finds the ways that can share a path with another: those with the same first segment, or without one. */
function indexByPath(all: readonly Way[]): (way: Way) => readonly Way[] {
  const segmentOf = (way: Way): string => startOf(way).split('/')[1] ?? '';
  const bySegment = new Map(all.map((way): [string, Way[]] => [segmentOf(way), []]));
  for (const way of all) bySegment.get(segmentOf(way))?.push(way);
  return (way) =>
    segmentOf(way) === '' ? all : [segmentOf(way), ''].flatMap((segment) => bySegment.get(segment) ?? []);
}

function waysOf(balancer: Balancer): Way[] {
  const { sites = [], backends = {}, tcp = [] } = balancer.params;
  const targetsOf = (names: readonly string[]) => names.flatMap((name) => targetsIn(backends[name]));
  const ofSite = (site: VirtualHost): Way[] => {
    const routes = applicationRoutes(site);
    return routes.map((route) => {
      const rules = accessRules.filter((rule) => route.inForce[rule] !== undefined);
      const targets = targetsOf(route.shares.flatMap(([name, percent]) => (percent > 0 ? name : [])));
      return { balancer, kind: 'site', name: site.hosts[0] ?? '', routes, route, rules, targets };
    });
  };
  const ofPort = (entry: (typeof tcp)[number]): Way => {
    const names = [entry, ...(entry.routes ?? [])].flatMap(({ backend }) => backend ?? []);
    const route = {};
    const name = String(entry.listenPort);
    return { balancer, kind: 'tcp', name, routes: [route], route, rules: [], targets: targetsOf(names) };
  };
  return [...sites.flatMap(ofSite), ...fallbackWays(balancer), ...tcp.map(ofPort)];
}

function fallbackWays(balancer: Balancer): Way[] {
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

function isSame(one: Target, other: Target, way: Way, guard: Way): boolean {
  const agree = <T>(a: T, b: T) => a === undefined || b === undefined || a === b;
  if (one.name !== other.name || !agree(one.port, other.port) || !agree(one.hostHeader, other.hostHeader))
    return false;
  const isLocal = /^(127\.[\d.]+|localhost|\[::1\]):/.test(one.name);
  return !isLocal || way.balancer.nodes.some((node) => guard.balancer.nodes.includes(node));
}

/** A path of the backend that both ways reach. */
function sharedPath(way: Way, guard: Way): string | undefined {
  const starts = [guard, way].map(startOf);
  // An exact route may take the path itself, but not what is below it.
  const samples = starts.flatMap((path) => [path, `${path.replace(/\/$/, '')}/*`]);
  return samples.find((path) => [way, guard].every((one) => requestedPath(one, path) !== undefined));
}

/** What a client asks for, so that the backend gets this path by this way. Undefined: nothing leads there. */
function requestedPath({ route, routes }: Way, atBackend: string): string | undefined {
  const { path = '/', rewrite = path, exact, headers = {} } = route;
  if (!coversPath({ path: rewrite, exact }, atBackend)) return undefined;
  const rest = atBackend.slice(rewrite.replace(/\/$/, '').length);
  const requested = exact || rest === '' ? path : path.replace(/\/$/, '') + rest;
  const sent = new Map(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  return routeFor(routes, requested, sent) === route ? requested : undefined;
}

function describe(way: Way, guard: Way, target: Target, path: string): RuleBypass {
  const { service } = way.balancer;
  const guardedBy = guard.balancer.service;
  const [place, remedy] = {
    site: [
      `at ${way.name}${requestedPath(way, path)}`,
      'Add a rule there, or a route with "public: true" if it should be open',
    ],
    fallback: [
      'at its IP address and at every name without a virtual host',
      'Replace its parameters service and paths with a virtual host',
    ],
    tcp: [`on TCP port ${way.name}`, 'Remove that port from its parameter tcp'],
  }[way.kind];
  const rule = `the rule ${guard.rules.at(-1)} of ${guard.name}${requestedPath(guard, path)}`;
  const owner = guardedBy === service ? '' : ` on ${guardedBy}`;
  const text = `${service} serves ${path} of ${target.name} ${place}, without ${rule}${owner}. ${remedy}`;
  return { service, text };
}
