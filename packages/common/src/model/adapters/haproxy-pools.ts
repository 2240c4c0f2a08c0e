import { firstOfEach, groupBy } from '../../base/maps.js';
import { applicationRoutes, type CompiledRoute } from '../routing/routes.js';
import { type BalancerParams, levelsOf, type VirtualHost } from '../routing/sites.js';
import { millisecondsOf } from '../routing/timeouts.js';
import { readTimeoutOf } from './policy.js';

/** The pools of the blueprint `haproxy`. */
export interface PoolsModel {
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

/** Whether a virtual host's name stands for many. */
export const isWildcard = (host: string): boolean => host.includes('*');

/**
 * Whether a read timeout ends before a lost host is noticed, so that it must be retried. Versions of the blueprint without
 * `retryOnTimeout` retry all timeouts, and their models must stay the same.
 */
export function isShort(
  readTimeout: unknown,
  { lostTimeout, retryOnTimeout }: BalancerParams,
): true | undefined {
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
export function poolOf(
  site: VirtualHost,
  route: CompiledRoute,
  backend: string,
  params: BalancerParams,
): Pool {
  const plain = plainPool(backend, params);
  const readTimeout = readTimeoutOf(site, route);
  const hasShortTimeout = readTimeout ? isShort(readTimeout, params) : plain.hasShortTimeout;
  const prefix = `${route.inForce.compress ? 'gzip.' : ''}${hasShortTimeout === plain.hasShortTimeout ? '' : 'timeout.'}`;
  return { name: prefix + plain.name, backend, hasShortTimeout };
}

/** One a second, after a second of silence. With fewer than three, a lost packet or two would end a connection. */
export function keepaliveProbes(lostTimeout: unknown): number {
  return Math.min(Math.max(Math.ceil((millisecondsOf(lostTimeout) ?? 0) / 1000), 4), 120) - 1;
}

/** Sorts by a text. */
export function ascending<T>(key: (item: T) => string): (one: T, other: T) => number {
  return (one, other) => (key(one) < key(other) ? -1 : 1);
}

/** Later rules win, so their `rank` orders wildcards from short to long, and then exact names. */
function hostRule(host: string, to: string): { rank: number; match: string; name: string; to: string } {
  const [rank, match] = isWildcard(host) ? [1000 + host.length, 'end'] : [2000, 'str'];
  return { rank, match, name: host.replace('*', '').toLowerCase(), to };
}

/** The pools made of `backends`. The prefix "primary." tells the agent that a server that fails its check isn't down. */
export function poolsModel(params: BalancerParams): PoolsModel {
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
