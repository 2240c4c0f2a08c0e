// What the templates of both load balancers get.

import { firstOfEach } from '../../base/maps.js';
import { applicationRoutes, type CompiledRoute, compileRoutes } from '../routing/routes.js';
import {
  type BalancerParams,
  hasAccessRule,
  levelsOf,
  type Rules,
  ruleNames,
  type VirtualHost,
} from '../routing/sites.js';
import { compileRewrite, otherSpellingPattern, patterns, type Rewrite } from './patterns.js';
import { compilePolicy, type Policy } from './policy.js';

/** A route with its names in a configuration. */
export interface NamedRoute {
  readonly route: CompiledRoute;
  readonly index: number;
  readonly id: string;
  /** Routes with the same tag have the same rules, and end in the same way. Empty: it has no rules and no rewrite. */
  readonly tag: string;
  /** Only on the first route with a tag. */
  readonly policy: Policy | undefined;
  readonly rewrite: Rewrite | undefined;
  /** `upTo`: the percentage of this backend and those before it. */
  readonly split: readonly { backend: string; percent: number; upTo: number }[] | undefined;
  /** The split has more than one backend to choose from, and a cookie keeps each visitor on one. */
  readonly splitsByCookie: boolean;
}

/** A virtual host with its names in a configuration. */
export interface NamedSite {
  readonly site: VirtualHost;
  readonly number: number;
  /** The names of the rules that it or its routes set, and `access` for any access rule. */
  readonly uses: readonly string[];
  readonly redirectsToHttps: boolean;
  /** Patterns for the paths that it refuses, because a backend could take them for a route with other rules. */
  readonly spellings: readonly string[];
  readonly routes: readonly NamedRoute[];
}

/** The load balancer sets or removes these anyway, or they have a client's own credentials. */
const uncopied =
  /^(authorization|cookie|forwarded|x-real-ip|x-request-id|x-(original|rewrite)-url|x-forwarded-(for|proto|host|port|prefix|user|email|groups|consumer|method|uri))$/;

function usedRules(levels: readonly Rules[]): string[] {
  const used = ruleNames.filter((name) => levels.some((level) => level[name] !== undefined));
  return levels.some(hasAccessRule) ? [...used, 'access'] : used;
}

/** Whether it matters how a request spells this route's path, in a virtual host with access rules. */
export function isSpelled(route: CompiledRoute): boolean {
  return Boolean((route.public || hasAccessRule(route)) && (route.path !== '/' || route.exact));
}

/** In the order of the parameter `sites`. */
export function nameSites(params: BalancerParams): NamedSite[] {
  const { sites = [], tlsCertificate, tlsRedirect, splitCookie } = params;
  // The templates of a blueprint without that parameter can't set the cookie.
  const defaultSplitBy = splitCookie === undefined ? 'request' : 'cookie';
  return sites.map((site, number) => {
    const uses = usedRules(levelsOf(site));
    const spellings = (uses.includes('access') ? compileRoutes(site) : [])
      .filter(isSpelled)
      .map(otherSpellingPattern);
    const redirectsToHttps = Boolean((site.tls || tlsCertificate) && (site.tlsRedirect ?? tlsRedirect));
    return {
      site,
      number,
      uses,
      redirectsToHttps,
      spellings,
      routes: nameRoutes(site, number, defaultSplitBy),
    };
  });
}

function nameRoutes(site: VirtualHost, number: number, defaultSplitBy: string): NamedRoute[] {
  const routes = compileRoutes(site);
  const siteId = `${number}_${routes.length - 1}`;
  const siteTag = ruleNames.some((name) => site[name]) ? siteId : '';
  const tags = new Set(['']);
  return routes.map((route, index) => {
    const id = `${number}_${index}`;
    let tag = route.origin === 'login' || route.public || usedRules([route]).length > 0 ? id : siteTag;
    if (route.rewrite) tag = `${tag || number}w`;
    else if (tag !== '' && route.shares.length === 0) tag = `${id}r`;
    const policy = tags.has(tag) ? undefined : compilePolicy(site, route, id, siteId);
    tags.add(tag);
    const upTo = (last: number): number =>
      route.shares.slice(0, last + 1).reduce((sum, one) => sum + one[1], 0);
    const split =
      route.split && route.shares.map(([backend, percent], at) => ({ backend, percent, upTo: upTo(at) }));
    const hasChoice = route.shares.filter(([, percent]) => percent > 0).length > 1;
    const splitsByCookie = hasChoice && (route.splitBy ?? defaultSplitBy) === 'cookie';
    return { route, index, id, tag, policy, rewrite: compileRewrite(route, id), split, splitsByCookie };
  });
}

/** The part of the model that both load balancers have. */
export interface BalancerModel {
  readonly patterns: typeof patterns;
  /** Like `NamedSite.uses`, for all virtual hosts. */
  readonly uses: readonly string[];
  /** The headers that only checkers may set, in lower case. */
  readonly copiedHeaders: readonly string[];
  /** The services that get HTTP requests. */
  readonly services: readonly string[];
  /** The pools for the parameters `service` and `paths`. */
  readonly targets: readonly { pool: string; service: string; port: number }[];
  readonly paths: readonly { index: number; path: string; pool: string; rewrite: Rewrite | undefined }[];
  /** Where `sites` has passwords or request headers. They may be secret, so templates read them there. */
  readonly private: readonly { id: string; site: number; position: number; headers: readonly string[] }[];
}

/** Like `Pick`, but an optional field is present and may be undefined. */
export type Copied<T, Keys extends keyof T> = { readonly [Key in Keys & string]: T[Key] };

/** What both load balancers print of a route. */
export interface PrintedRoute
  extends Pick<NamedRoute, 'id' | 'rewrite'>,
    Copied<CompiledRoute, 'position' | 'path' | 'splitBy' | 'redirect' | 'redirectStatus' | 'keepPath'> {
  readonly hasHeaders: boolean;
}

/** `named`: the result of `nameSites`. */
export function balancerModel(params: BalancerParams, named: readonly NamedSite[]): BalancerModel {
  const { sites = [], backends = {}, service, backendPort: port = 0 } = params;
  const levels = [...sites, ...sites.flatMap(({ routes = [] }) => routes)];
  const copied = levels.flatMap(({ forwardAuth }) => forwardAuth?.copyHeaders ?? []);
  const paths = (params.paths ?? []).map((rule, index) => {
    return {
      ...rule,
      index,
      pool: `${rule.service}_${rule.port}`,
      rewrite: compileRewrite(rule, `${index}`),
    };
  });
  const targets = service ? [{ service, port, pool: `${service}_${port}` }, ...paths] : [];
  const served = sites
    .flatMap(applicationRoutes)
    .flatMap(({ shares }) => shares.map(([name]) => backends[name]));
  return {
    patterns,
    uses: usedRules(levels),
    copiedHeaders: firstOfEach(copied.map((name) => name.toLowerCase())).filter(
      (name) => !uncopied.test(name),
    ),
    services: firstOfEach([...targets, ...served].flatMap((one) => one?.service ?? [])),
    targets: firstOfEach(targets, ({ pool }) => pool),
    paths,
    private: named.flatMap(({ site, number, routes }) =>
      routes.flatMap(({ id, route }) => {
        const { passwords, requestHeaders } = route.origin === 'fallback' ? site : route;
        const headers = Object.keys(requestHeaders ?? {});
        return passwords || requestHeaders ? { id, site: number, position: route.position, headers } : [];
      }),
    ),
  };
}
