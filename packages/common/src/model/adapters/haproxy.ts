// HAProxy tests its lines one by one, so whatever a map can decide is left to the map.

import { parseDuration } from '../../base/config/duration.js';
import { firstOfEach, groupBy } from '../../base/maps.js';
import { applicationRoutes, type CompiledRoute } from '../routing/routes.js';
import { type BalancerParams, bytesOf, levelsOf, type VirtualHost, withSlash } from '../routing/sites.js';
import { millisecondsOf } from '../routing/timeouts.js';
import {
  type BalancerModel,
  balancerModel,
  type Copied,
  type NamedRoute,
  type NamedSite,
  nameSites,
  type PrintedRoute,
} from './balancer.js';
import type { Rewrite } from './patterns.js';
import { type Policy, readTimeoutOf } from './policy.js';

/** A line has at most 64 words. */
const networksPerLine = 50;
/** A compiled pattern has at most 64 KB. */
const spellingsPerLine = 10;

/** What the templates of the blueprint `haproxy` print. */
export interface HaproxyModel extends BalancerModel, PoolsModel {
  readonly maxBodyBytes: number;
  readonly keepaliveProbes: number;
  /** For the pools of `service` and `paths`. */
  readonly hasShortTimeout: true | undefined;
  readonly wildcardLabels: readonly number[];
  readonly redirectsToHttps: boolean;
  readonly sites: readonly SiteModel[];
  readonly headerRoutes: readonly RouteModel[];
  readonly actions: readonly RouteModel[];
  readonly policies: readonly PolicyModel[];
  readonly hasRules: boolean;
  readonly forwardsAuth: boolean;
  readonly redirectsBack: readonly NonNullable<Rewrite['back']>[];
}

interface SiteModel extends Pick<NamedSite, 'number' | 'uses'> {
  readonly key: string;
  readonly checks: readonly { index: number; tag: string; maxBodyBytes: number; forwardsAuth: boolean }[];
  readonly map: readonly string[];
  readonly spellings: readonly (readonly string[])[];
}

interface RouteModel extends PrintedRoute, Copied<CompiledRoute, 'exact' | 'backend'> {
  readonly site: number;
  readonly index: number;
  readonly split: readonly { pool: string; upTo: number }[] | undefined;
}

interface PolicyModel extends Omit<Policy, 'networks' | 'readTimeout'> {
  readonly tag: string;
  readonly acls: readonly { list: string; networks: readonly string[] }[];
  readonly lists: readonly string[];
  readonly timeoutMs: number | '' | undefined;
}

interface PoolsModel {
  readonly pools: readonly {
    name: string;
    backend: string;
    host?: string | undefined;
    scheme?: string;
    tcp?: number;
    hasShortTimeout?: true | undefined;
  }[];
  readonly checkers: readonly string[];
  readonly checkedSites: readonly string[];
  readonly hasStandbys: boolean;
  readonly tcp: readonly { pool: string | undefined; hosts: readonly ReturnType<typeof hostRule>[] }[];
}

/** Compiles valid parameters. */
export function haproxyModel(params: BalancerParams): HaproxyModel {
  const named = nameSites(params);
  const shared = balancerModel(params, named);
  const routes = named.flatMap((site) => ruledRoutes(site).map((route) => routeModel(site, route, params)));
  const paths = shared.paths
    .toSorted(ascending(({ path, index }) => `${path.length + 10_000} ${index}`))
    .reverse();
  const policies = named.flatMap(({ routes }) =>
    routes.flatMap(({ policy, tag }) => (policy && needsLines(policy) ? policyModel(policy, tag) : [])),
  );
  const wildcardLabels = named.flatMap(({ site }) =>
    site.hosts.filter(isWildcard).map((host) => host.split('.').length),
  );
  return {
    ...shared,
    ...poolsModel(params),
    paths,
    maxBodyBytes: bytesOf(params.maxBodySize ?? '0'),
    keepaliveProbes: keepaliveProbes(params.lostTimeout),
    hasShortTimeout: isShort(params.readTimeout, params),
    wildcardLabels: [...new Set(wildcardLabels)].sort((one, other) => one - other),
    redirectsToHttps: named.some((site) => site.redirectsToHttps),
    sites: named.map((site) => siteModel(site, params)),
    headerRoutes: routes.filter(({ hasHeaders }) => hasHeaders),
    actions: routes.filter(({ rewrite, backend }) => rewrite || backend === undefined),
    policies,
    hasRules: named.some(({ uses, site }) => uses.length > 0 || site.routes?.some((route) => route.public)),
    forwardsAuth: policies.some(({ checker }) => checker?.isLogin === false),
    redirectsBack: [...paths, ...routes].flatMap(({ rewrite }) => rewrite?.back ?? []),
  };
}

const isWildcard = (host: string): boolean => host.includes('*');
/** No host name has a colon. */
const keyOf = ({ number, redirectsToHttps }: NamedSite): string => `:${number}${redirectsToHttps ? 's' : ''}`;

/**
 * Whether a read timeout ends before a lost host is noticed, so that it must be retried. Versions of the blueprint without
 * `retryOnTimeout` retry all timeouts, and their models must stay the same.
 */
function isShort(readTimeout: unknown, { lostTimeout, retryOnTimeout }: BalancerParams): true | undefined {
  const lostMs = (keepaliveProbes(lostTimeout) + 1) * 1000;
  return (
    (retryOnTimeout === false && (millisecondsOf(readTimeout) ?? Number.POSITIVE_INFINITY) <= lostMs) ||
    undefined
  );
}

type Pool = PoolsModel['pools'][number];

function plainPool(backend: string, params: BalancerParams): Pool {
  const readTimeout = params.backends?.[backend]?.readTimeout ?? params.readTimeout;
  return { name: `${backend}_pool`, backend, hasShortTimeout: isShort(readTimeout, params) };
}

/** HAProxy sets compression and retries for a whole pool, so a route that differs in them needs another one. */
function poolOf(site: VirtualHost, route: CompiledRoute, backend: string, params: BalancerParams): Pool {
  const plain = plainPool(backend, params);
  const readTimeout = readTimeoutOf(site, route);
  const hasShortTimeout = readTimeout ? isShort(readTimeout, params) : plain.hasShortTimeout;
  const prefix = `${route.inForce.compress ? 'gzip.' : ''}${hasShortTimeout === plain.hasShortTimeout ? '' : 'timeout.'}`;
  return { name: prefix + plain.name, backend, hasShortTimeout };
}

/** One a second, after a second of silence. With fewer than three, a lost packet or two would end a connection. */
function keepaliveProbes(lostTimeout: unknown): number {
  return Math.min(Math.max(Math.ceil((millisecondsOf(lostTimeout) ?? 0) / 1000), 4), 120) - 1;
}

function ascending<T>(key: (item: T) => string): (one: T, other: T) => number {
  return (one, other) => (key(one) < key(other) ? -1 : 1);
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  );
}

/** Later rules win, so their `rank` orders wildcards from short to long, and then exact names. */
function hostRule(host: string, to: string): { rank: number; match: string; name: string; to: string } {
  const [rank, match] = isWildcard(host) ? [1000 + host.length, 'end'] : [2000, 'str'];
  return { rank, match, name: host.replace('*', '').toLowerCase(), to };
}

/** The routes that the map can't lead straight to a pool. */
function ruledRoutes({ routes, uses }: NamedSite): readonly NamedRoute[] {
  if (uses.includes('access') || uses.includes('maxBodySize') || routes.some(({ route }) => route.headers))
    return routes;
  return routes.filter(({ route, tag }) => route.backend === undefined || tag !== '');
}

function siteModel(named: NamedSite, params: BalancerParams): SiteModel {
  const { maxBodySize = '0' } = params;
  const { site, number, uses, spellings, routes } = named;
  const checks = routes.flatMap(({ route, index, tag, policy }) => {
    const isSized = uses.includes('maxBodySize') && !route.headers;
    const maxBodyBytes = isSized ? bytesOf(route.inForce.maxBodySize ?? maxBodySize) : 0;
    const forwardsAuth = policy?.checker?.isLogin === false;
    return maxBodyBytes > 0 || forwardsAuth ? { index, tag, maxBodyBytes, forwardsAuth } : [];
  });
  const key = keyOf(named);
  const hosts = site.hosts.map((host) => `${host.toLowerCase().replace(/^\*\.(.+)/, '$1:below')} ${key}`);
  const map = [...hosts, ...routeEntries(named, params)];
  return { number, key, uses, checks, map, spellings: chunks(spellings, spellingsPerLine) };
}

/** The checks refuse a route below an earlier one, so the longest match is also the first. */
function* routeEntries(site: NamedSite, params: BalancerParams): Generator<string> {
  const ruled = new Set(ruledRoutes(site).map(({ index }) => index));
  let isCovered = false;
  for (const { route, index, tag } of site.routes) {
    const { path, exact, headers, backend } = route;
    const name = ruled.has(index) ? `route.${site.number}.${index}` : `${backend}_pool`;
    if (!headers && !isCovered) yield `${keyOf(site)}${exact ? `${path}/?` : withSlash(path)} ${name}`;
    isCovered ||= !headers && path === '/' && !exact;
    if (tag !== '') yield `${name}:rules ${tag}`;
    if (backend !== undefined && ruled.has(index))
      yield `${name}:pool ${poolOf(site.site, route, backend, params).name}`;
  }
}

function routeModel(
  { site, number }: NamedSite,
  { route, index, id, rewrite, split }: NamedRoute,
  params: BalancerParams,
): RouteModel {
  const { position, path, exact, backend, splitBy, redirect, redirectStatus, keepPath } = route;
  return {
    ...{ site: number, index, id, position, path, exact, hasHeaders: route.headers !== undefined },
    ...{ rewrite, backend, splitBy, redirect, redirectStatus, keepPath },
    split: split?.map((share) => ({
      pool: poolOf(site, route, share.backend, params).name,
      upTo: share.upTo,
    })),
  };
}

function needsLines(policy: Policy): boolean {
  return Object.values(policy).some((rule) => Object.keys(rule ?? {}).length > 0);
}

function policyModel({ networks, readTimeout, ...policy }: Policy, tag: string): PolicyModel {
  const acls = Object.entries(networks).flatMap(([list, all]) =>
    chunks(all, networksPerLine).map((some) => ({ list, networks: some })),
  );
  return {
    ...policy,
    tag,
    acls,
    lists: Object.keys(networks),
    timeoutMs: readTimeout && parseDuration(readTimeout),
  };
}

/** The pools made of `backends`. The prefix "primary." tells the agent that a server that fails its check isn't down. */
function poolsModel(params: BalancerParams): PoolsModel {
  const { sites = [], tcp = [], backends = {}, tlsCertificate } = params;
  const used = sites.flatMap((site) => {
    const host = site.hosts.find((name) => !isWildcard(name)) ?? site.hosts[0]?.replace('*', 'www');
    const scheme = site.tls || tlsCertificate ? 'https' : 'http';
    return applicationRoutes(site).flatMap((route) =>
      route.shares.map(([backend]) => ({ ...poolOf(site, route, backend, params), host, scheme })),
    );
  });
  const checkers = sites
    .map(levelsOf)
    .flatMap((levels) =>
      (['forwardAuth', 'login'] as const).flatMap((rule) =>
        levels.flatMap((level) => level[rule]?.backend ?? []),
      ),
    );
  const tcpPool = (backend: string, port: number): string =>
    `${backends[backend]?.primaryOnly ? 'primary.' : ''}${backend}_tcp${port}`;
  const tcpPools = tcp.flatMap((entry, index) =>
    levelsOf(entry).flatMap(({ backend }) =>
      backend ? { name: tcpPool(backend, entry.listenPort), backend, tcp: index } : [],
    ),
  );
  // Health checks ask like a client of the first virtual host that uses the backend.
  const uses = groupBy(used, ({ backend }) => backend);
  const httpPools = [...used, ...checkers.map((backend) => plainPool(backend, params))].map(
    ({ name, backend, hasShortTimeout }) => ({ ...uses.get(backend)?.[0], name, backend, hasShortTimeout }),
  );
  const checked = used.filter(({ backend }) => backends[backend]?.checkPath);
  return {
    pools: firstOfEach([...httpPools, ...tcpPools], ({ name }) => name),
    checkers: firstOfEach(checkers),
    checkedSites: firstOfEach(checked.map(({ backend, host, scheme }) => `${backend}/${host}/${scheme}`)),
    hasStandbys: tcpPools.some(({ backend }) => backends[backend]?.primaryOnly),
    tcp: tcp.map(({ listenPort, backend, routes = [] }) => ({
      pool: backend && tcpPool(backend, listenPort),
      hosts: routes
        .flatMap(({ hosts = [], backend = '' }) =>
          hosts.map((host) => hostRule(host, tcpPool(backend, listenPort))),
        )
        .sort(ascending(({ rank, name }) => `${rank}/${name}/`)),
    })),
  };
}
