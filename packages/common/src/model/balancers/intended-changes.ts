import { isDeepStrictEqual } from 'node:util';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import type { NodePlace } from '../manifest/resolve-params.js';
import type { IntendedChange } from '../routing/route-views.js';
import { applicationRoutes } from '../routing/routes.js';
import {
  accessRules,
  type BalancerParams,
  coversPath,
  routeFor,
  siteFor,
  type VirtualHost,
} from '../routing/sites.js';
import { balancersOf } from './balancers.js';

type Difference = Pick<IntendedChange, 'added' | 'changed' | 'removed'>;

/** The paths that a route is for, without those of more specific ones. */
export interface ChangedPath extends Difference {
  readonly path: string;
  readonly exact: boolean;
}

/** Host names that have one virtual host before a change, and one after it. */
export interface ChangedSite {
  readonly hosts: readonly string[];
  /** The most specific first. Empty if nothing changes. */
  readonly paths: readonly ChangedPath[];
}

/** A load balancer whose access rules or maintenance pages change on some nodes. */
export interface ChangedBalancer {
  readonly service: string;
  readonly nodes: readonly string[];
  /** All its names, because an unchanged one can hide a part of a wildcard. */
  readonly sites: readonly ChangedSite[];
}

/** `secrets`: their versions by name. */
type Content = SpecContent & { readonly secrets?: Readonly<Record<string, string>> };

/** Where access rules and maintenance pages differ between two revisions. New load balancers change no answers. */
export function changedBalancers(
  old: Content,
  next: Content,
  nodes: readonly NodePlace[],
): ChangedBalancer[] {
  const before = balancersOf(old, nodes);
  return balancersOf(next, nodes).flatMap(({ service, nodes: names, params }) =>
    before.flatMap((had) => {
      const shared = had.service === service ? names.filter((name) => had.nodes.includes(name)) : [];
      if (shared.length === 0) return [];
      const sites = changedSites(sitesOf(had.params, old), sitesOf(params, next), Boolean(params.service));
      return sites.some(({ paths }) => paths.length > 0) ? [{ service, nodes: shared, sites }] : [];
    }),
  );
}

/** The same for people: each path once, unless the path above it says the same. */
export function intendedChanges(balancers: readonly ChangedBalancer[]): IntendedChange[] {
  const all = balancers.flatMap(({ service, sites }) =>
    sites.flatMap(({ hosts, paths }) => {
      const above = (one: ChangedPath) =>
        paths.find((other) => other !== one && !other.exact && coversPath(other, one.path));
      const isLike = (one: ChangedPath, other: ChangedPath | undefined) =>
        isDeepStrictEqual({ ...one, path: '', exact: false }, { ...other, path: '' });
      const head = (one: ChangedPath | undefined): ChangedPath | undefined =>
        one && isLike(one, above(one)) ? head(above(one)) : one;
      const heads = paths.filter((one) => head(one) === one).sort((a, b) => (a.path < b.path ? -1 : 1));
      return heads.filter(differs).map((one) => {
        const below = heads.filter((other) => head(above(other)) === one && !includes(other, one));
        return { service, hosts, ...one, except: below.map(({ path }) => path) };
      });
    }),
  );
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

function differs({ added, changed, removed }: Difference): boolean {
  return added.length + changed.length + removed.length > 0;
}

function includes(whole: Difference, part: Difference): boolean {
  return (['added', 'changed', 'removed'] as const).every((kind) =>
    part[kind].every((rule) => whole[kind].includes(rule)),
  );
}

/** With the versions of secrets, because a new password is a changed rule. */
function sitesOf({ sites = [], clientCa }: BalancerParams, { secrets = {} }: Content): VirtualHost[] {
  const withVersions = <T>(rules: T): T =>
    JSON.parse(
      JSON.stringify(rules).replace(/\{ secret: ([\w.-]+) \}/g, (found, name) => `${found}${secrets[name]}`),
    );
  return sites.map(({ hosts, routes = [], ...site }) => ({
    ...withVersions({ clientCa, ...site }),
    hosts,
    routes: routes.map(({ path, ...route }) => ({ ...withVersions(route), path })),
  }));
}

/** `hasFallback`: names without a virtual host are still served, without any rule. */
function changedSites(
  old: readonly VirtualHost[],
  next: readonly VirtualHost[],
  hasFallback: boolean,
): ChangedSite[] {
  const byName = (sites: readonly VirtualHost[]) =>
    new Map(sites.flatMap((site) => site.hosts.map((host) => [host.toLowerCase(), site] as const)));
  const [had, has] = [byName(old), byName(next)];
  const pairs = new Map<string, { hosts: string[]; paths: ChangedPath[] }>();
  for (const name of new Set([...has.keys(), ...had.keys()])) {
    const before = had.get(name) ?? siteFor(old, name)?.site ?? { hosts: [] };
    const after = has.get(name) ?? siteFor(next, name)?.site ?? (hasFallback ? { hosts: [] } : undefined);
    if (after === undefined) continue;
    const key = `${old.indexOf(before)} ${next.indexOf(after)}`;
    if (!pairs.has(key)) pairs.set(key, { hosts: [], paths: changedPaths(before, after) });
    pairs.get(key)?.hosts.push(name);
  }
  return [...pairs.values()];
}

function changedPaths(before: VirtualHost, after: VirtualHost): ChangedPath[] {
  if (isDeepStrictEqual(before, after)) return [];
  const routes = [{}, ...(before.routes ?? []), ...(after.routes ?? [])];
  const distinct = <T>(all: readonly T[]): T[] => [
    ...new Map(all.map((one) => [JSON.stringify(one), one])).values(),
  ];
  // Logs have no headers, so a path counts as changed if it is for any request.
  const variants = distinct(routes.map(({ headers = {} }) => Object.entries(headers))).map(
    (headers) => new Map(headers.map(([name, value]) => [name.toLowerCase(), value])),
  );
  const paths = distinct(routes.map(({ path = '/', exact = false }) => ({ path, exact })))
    .sort((one, other) => Number(other.exact) - Number(one.exact) || other.path.length - one.path.length)
    .map(({ path, exact }) => {
      const sample = exact ? path : `${path.replace(/\/$/, '')}/*`;
      const pairs = variants.map((headers) => [before, after].map((site) => guardsAt(site, sample, headers)));
      const having = (test: (had: unknown, has: unknown) => boolean): string[] =>
        [...accessRules, 'maintenance'].filter((rule) =>
          pairs.some(([had, has]) => test(had?.[rule], has?.[rule])),
        );
      return {
        path,
        exact,
        added: having((had, has) => !had && !!has),
        changed: having((had, has) => !!had && !!has && !isDeepStrictEqual(had, has)),
        removed: having((had, has) => !!had && !has),
      };
    });
  return paths.some(differs) ? paths : [];
}

function guardsAt(
  site: VirtualHost,
  path: string,
  headers: ReadonlyMap<string, string>,
): Readonly<Record<string, unknown>> {
  const rules = routeFor(applicationRoutes(site), path, headers)?.inForce ?? {};
  const { maintenance, clientCertificates } = rules;
  return {
    ...rules,
    maintenance: maintenance?.enabled && maintenance,
    clientCertificates: clientCertificates && [clientCertificates, site.clientCa],
  };
}
