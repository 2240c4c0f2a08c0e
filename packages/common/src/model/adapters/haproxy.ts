import { chunks } from '../../base/maps.js';
import type { CompiledRoute } from '../routing/routes.js';
import { type BalancerParams, bytesOf } from '../routing/sites.js';
import { type BalancerModel, balancerModel, type Copied, type NamedSite, nameSites } from './balancer.js';
import { type LinesModel, linesModel } from './haproxy-lines.js';
import {
  ascending,
  isShort,
  isWildcard,
  keepaliveProbes,
  type PoolsModel,
  poolsModel,
} from './haproxy-pools.js';
import { keyOf, siteEntries, spellingEntries } from './haproxy-routes.js';
import { type Block, RuleTable } from './haproxy-rules.js';
import type { Rewrite } from './patterns.js';

/** A compiled pattern has at most 64 KB. */
const spellingsPerLine = 10;

/** What the templates of the blueprint `haproxy` print. */
export type HaproxyModel = CommonModel & (LookupModel | LinesModel);

interface CommonModel extends BalancerModel, PoolsModel {
  readonly maxBodyBytes: number;
  readonly keepaliveProbes: number;
  /** For the pools of `service` and `paths`. */
  readonly hasShortTimeout: true | undefined;
  readonly wildcardLabels: readonly number[];
  readonly redirectsToHttps: boolean;
  readonly redirectsBack: readonly NonNullable<Rewrite['back']>[];
}

interface LookupModel {
  readonly sites: readonly { key: string; uses: readonly string[]; map: readonly string[] }[];
  readonly headerRoutes: readonly HeaderRoute[];
  readonly blocks: readonly Block[];
  /** Patterns for "SITE SENT DECODED". */
  readonly spellings: readonly string[];
}

interface HeaderRoute extends Copied<CompiledRoute, 'position' | 'path' | 'exact'> {
  readonly site: number;
  readonly index: number;
  readonly id: string;
}

/** Compiles valid parameters. Versions of the blueprint without `retryOnTimeout` get the model that they were released with. */
export function haproxyModel(params: BalancerParams): HaproxyModel {
  const named = nameSites(params);
  const shared = balancerModel(params, named);
  const paths = shared.paths
    .toSorted(ascending(({ path, index }) => `${path.length + 10_000} ${index}`))
    .reverse();
  const wildcardLabels = named.flatMap(({ site }) =>
    site.hosts.filter(isWildcard).map((host) => host.split('.').length),
  );
  return {
    ...shared,
    ...poolsModel(params),
    ...(params.retryOnTimeout === undefined ? linesModel : lookupModel)(params, named),
    paths,
    maxBodyBytes: bytesOf(params.maxBodySize ?? '0'),
    keepaliveProbes: keepaliveProbes(params.lostTimeout),
    hasShortTimeout: isShort(params.readTimeout, params),
    wildcardLabels: [...new Set(wildcardLabels)].sort((one, other) => one - other),
    redirectsToHttps: named.some((site) => site.redirectsToHttps),
    redirectsBack: [...paths, ...named.flatMap(({ routes }) => routes)].flatMap(
      ({ rewrite }) => rewrite?.back ?? [],
    ),
  };
}

function lookupModel(params: BalancerParams, named: readonly NamedSite[]): LookupModel {
  const table = new RuleTable(params);
  const sites = named.map((site) => ({
    key: keyOf(site),
    uses: site.uses,
    map: [
      ...siteEntries(site, params, (route) => table.add(site, route)),
      ...(site.spellings.length > 0 ? spellingEntries(site) : []),
    ],
  }));
  const headerRoutes = named.flatMap(({ number, routes }) =>
    routes.flatMap(({ index, id, route: { headers, position, path, exact } }) =>
      headers ? { site: number, index, id, position, path, exact } : [],
    ),
  );
  const spellings = named.flatMap((site) =>
    site.spellings.map((pattern) => `(?:${pattern.replace('^', `^${keyOf(site)} `)})`),
  );
  return {
    ...{ sites, headerRoutes, blocks: table.blocks() },
    spellings: chunks(spellings, spellingsPerLine).map((some) => some.join('|')),
  };
}
