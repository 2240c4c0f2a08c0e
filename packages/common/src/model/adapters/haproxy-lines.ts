// Up to its version 1.6.0, the blueprint haproxy prints lines for each route. Stored revisions need this model unchanged.

import { parseDuration } from '../../base/config/duration.js';
import { chunks } from '../../base/maps.js';
import type { CompiledRoute } from '../routing/routes.js';
import { type BalancerParams, bytesOf } from '../routing/sites.js';
import type { Copied, NamedRoute, NamedSite, PrintedRoute } from './balancer.js';
import { poolOf } from './haproxy-pools.js';
import { keyOf, nameOf, ruledRoutes, siteEntries } from './haproxy-routes.js';
import type { Policy } from './policy.js';

/** A line has at most 64 words. */
const networksPerLine = 50;
/** A compiled pattern has at most 64 KB. */
const spellingsPerLine = 10;

/** The fields that later versions don't have. */
export interface LinesModel {
  readonly sites: readonly SiteModel[];
  readonly headerRoutes: readonly RouteModel[];
  readonly actions: readonly RouteModel[];
  readonly policies: readonly PolicyModel[];
  readonly hasRules: boolean;
  readonly forwardsAuth: boolean;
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

/** `named`: the result of `nameSites`. */
export function linesModel(params: BalancerParams, named: readonly NamedSite[]): LinesModel {
  const routes = named.flatMap((site) => ruledRoutes(site).map((route) => routeModel(site, route, params)));
  const policies = named.flatMap(({ routes }) =>
    routes.flatMap(({ policy, tag }) => (policy && needsLines(policy) ? policyModel(policy, tag) : [])),
  );
  return {
    sites: named.map((site) => siteModel(site, params)),
    headerRoutes: routes.filter(({ hasHeaders }) => hasHeaders),
    actions: routes.filter(({ rewrite, backend }) => rewrite || backend === undefined),
    policies,
    hasRules: named.some(({ uses, site }) => uses.length > 0 || site.routes?.some((route) => route.public)),
    forwardsAuth: policies.some(({ checker }) => checker?.isLogin === false),
  };
}

function siteModel(named: NamedSite, params: BalancerParams): SiteModel {
  const { maxBodySize = '0' } = params;
  const { number, uses, spellings, routes } = named;
  const checks = routes.flatMap(({ route, index, tag, policy }) => {
    const isSized = uses.includes('maxBodySize') && !route.headers;
    const maxBodyBytes = isSized ? bytesOf(route.inForce.maxBodySize ?? maxBodySize) : 0;
    const forwardsAuth = policy?.checker?.isLogin === false;
    return maxBodyBytes > 0 || forwardsAuth ? { index, tag, maxBodyBytes, forwardsAuth } : [];
  });
  const tagOf = (route: NamedRoute) =>
    route.tag === '' ? [] : [`${nameOf(named, route)}:rules ${route.tag}`];
  const map = [...siteEntries(named, params, tagOf)];
  return { number, key: keyOf(named), uses, checks, map, spellings: chunks(spellings, spellingsPerLine) };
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
