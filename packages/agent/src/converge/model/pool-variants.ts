// nginx can only change an upstream by a reload, which fails requests. So it gets the pools of a release in advance.
import {
  backendId,
  formatAddress,
  type Locality,
  type MainPorts,
  type PoolTarget,
  poolTarget,
  preferSite,
  servingMembers,
  sha256,
  type TemplateMember,
  withOwnPorts,
  withSurges,
} from '@shoal/common';

type Members = readonly TemplateMember[];

/** The upstreams of one pool. */
export interface PoolVariants {
  /** Changes with `all` and `subsets`, so that workers with an older configuration keep their own `choice`. */
  readonly id: string;
  readonly all: Members;
  /** What is left of `all` while some are drained. */
  readonly subsets: readonly Members[];
  /** Where requests go now: `all`, `subset.N` (from 1), or `copy.HOST:PORT`. */
  readonly choice: string;
}

interface Pool {
  readonly service?: string;
  readonly port?: number;
  readonly sticky?: string;
  readonly weights?: Readonly<Record<string, number>>;
}

/** The parameters of the blueprint `nginx-lb` that shape its pools. */
export interface PoolParams {
  readonly compiled?: { readonly targets?: readonly (Pool & { readonly pool: string })[] };
  readonly backends?: Readonly<Record<string, Pool>>;
  readonly extraConfig?: string;
  readonly serverName?: string;
}

/** Limits for the servers in the subsets of one pool, and of all pools. They bound nginx's memory. */
const mostServersInPool = 256;
const mostServers = 2048;

/**
 * By the name of the upstream. A pool is missing if only a reload can give it its present members. With `locality`, each
 * upstream has its own backups.
 */
export function poolVariants(
  params: PoolParams,
  members: Members,
  locality?: Locality,
  mainPorts?: MainPorts,
): Record<string, PoolVariants> {
  const backends = Object.entries(params.backends ?? {}).map(([name, backend]) => ({
    ...backend,
    pool: `${name}_pool`,
  }));
  const pools = [...(params.compiled?.targets ?? []), ...backends].filter(
    ({ service, pool }) => service !== undefined && !conflictsWithExtraConfig(pool, params),
  );
  const limit = Math.min(mostServersInPool, mostServers / pools.length);
  return Object.fromEntries(
    pools.flatMap((one) => {
      const target = poolTarget(one.service ?? '', one.port ?? 0, mainPorts);
      const variants = variantsOf(target, members, limit / serverCost(one), locality);
      return variants ? [[one.pool, variants]] : [];
    }),
  );
}

/** An operator's own `proxy_pass` would reach drained nodes, and choosing a variant overwrites numbered captures. */
function conflictsWithExtraConfig(pool: string, { extraConfig = '', serverName = '' }: PoolParams): boolean {
  const usesCaptures = serverName.includes('(') && /\$\d/.test(extraConfig);
  return usesCaptures || extraConfig.includes(pool) || /\binclude\s|_pass\s[^;]*\$/.test(extraConfig);
}

/** The table for consistent hashing grows with the weights. */
function serverCost({ sticky = 'none', weights = {} }: Pool): number {
  return sticky === 'none' ? 1 : Math.max(10, ...Object.values(weights)) / 10;
}

function variantsOf(
  target: PoolTarget,
  members: Members,
  limit: number,
  locality: Locality | undefined,
): PoolVariants | undefined {
  const { service } = target;
  const running = members.filter(({ services }) => Object.hasOwn(services, service));
  const all = withOwnPorts(running, target);
  if (all.length === 0) return undefined;
  const subsets = largestSubsets(all, limit);
  const keys = [all, ...subsets].map(keyOf);
  const choice = choose(keys, withOwnPorts(servingMembers(withSurges(running, target), service), target));
  if (choice === undefined) return undefined;
  const marked = (pool: Members): Members => (locality ? preferSite(pool, service, locality) : pool);
  return { id: sha256(keys.join(';')).slice(-12), all: marked(all), subsets: subsets.map(marked), choice };
}

const keyOf = (members: Members): string => members.map(backendId).join();

function choose(keys: readonly string[], serving: Members): string | undefined {
  const index = keys.indexOf(keyOf(serving));
  if (index >= 0) return index === 0 ? 'all' : `subset.${index}`;
  const { host = '', port } = serving[0] ?? {};
  return serving.length === 1 && port ? `copy.${formatAddress({ host, port })}` : undefined;
}

/** All that lack one member, then all that lack two, and so on, while they have at most `limit` members together. */
function largestSubsets(all: Members, limit: number): Members[] {
  const subsets: Members[] = [];
  for (let size = all.length - 1, count = 1, left = limit; size > 0; size--) {
    count = (count * (size + 1)) / (all.length - size);
    left -= count * size;
    if (left < 0) break;
    subsets.push(...combinations(all, size));
  }
  return subsets;
}

function combinations(members: Members, size: number): Members[] {
  if (size === 0) return [[]];
  return members
    .slice(0, members.length - size + 1)
    .flatMap((first, at) => combinations(members.slice(at + 1), size - 1).map((rest) => [first, ...rest]));
}
