import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet, SpecContent } from '../blueprint/blueprint-set.js';
import { isBalancer, kindOf } from '../blueprint/kind.js';
import { schemaAt } from '../blueprint/schema-places.js';
import { paramLayers, resolveEachLayer, resolveLayers } from '../manifest/resolve-params.js';
import { allNodes, allowListOf, withAdminRoutes } from '../routing/admin-routes.js';
import { applicationRoutes } from '../routing/routes.js';
import { type Backend, type BalancerParams, routeFor, siteFor, type VirtualHost } from '../routing/sites.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';
import { readBalancerParams } from './read-params.js';

/** An identity server, with the clients that may administer it. */
export interface AdminAccess {
  readonly service: string;
  /** Its parameter `adminNetworks`. Undefined: all clients, as with a blueprint that lacks it. */
  readonly networks: readonly string[] | undefined;
  /** With the blueprint's defaults. */
  readonly params: Params;
}

/** For each identity server. */
export function adminAccessOf({ spec, blueprints }: SpecContent): AdminAccess[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const blueprint = blueprints.get(definition.blueprint);
    if (blueprint === undefined || kindOf(blueprint) !== 'identity-server') return [];
    const params = resolveEachLayer(blueprint, definition)[0]?.params ?? {};
    const listed = params['adminNetworks'];
    const isLimited = Array.isArray(listed) && !listed.includes('all');
    return {
      service,
      params,
      networks: isLimited ? listed.filter((one) => typeof one === 'string') : undefined,
    };
  });
}

/** Whether Shoal can give a blueprint's routes the rule `allow`. */
export function takesAllowRule(blueprint: Blueprint | undefined): blueprint is Blueprint {
  const rule = schemaAt(blueprint?.parameters['sites'], [0, 'routes', 0, 'allow']);
  return isBalancer(blueprint) && rule !== undefined;
}

/**
 * The names of a load balancer's backends that lead to an identity server. If none names it, those that get the logins at
 * its public name do, such as a list of addresses.
 */
export function backendsTo(
  { service, params }: AdminAccess,
  { backends = {}, sites = [] }: BalancerParams,
): string[] {
  const namesIt = ({ service: name, servers = [] }: Backend): boolean =>
    name === service ||
    servers.some(({ address }) => new RegExp(`\\{ (address|host): ${service}[ ,]`).test(address));
  const named = Object.entries(backends).flatMap(([name, backend]) => (namesIt(backend) ? name : []));
  const site = siteFor(sites, URL.parse(String(params['publicUrl']))?.hostname ?? '')?.site;
  const routes = site ? applicationRoutes(site) : [];
  if (routes.some(({ shares }) => shares.some(([name]) => named.includes(name)))) return named;
  const [realm = 'master'] = Object.keys(isMapping(params['realms']) ? params['realms'] : {});
  const login = routeFor(routes, `/realms/${realm}/protocol/openid-connect/auth`, new Map());
  return [...named, ...(login?.shares ?? []).map(([name]) => name)];
}

/**
 * The spec in which load balancers only let an identity server's `adminNetworks` reach its administration; the same
 * object if that changes nothing.
 */
export function withAdminNetworks(spec: Spec, blueprints: BlueprintSet): Spec {
  let { services } = spec;
  for (const access of adminAccessOf({ spec, blueprints }).filter(({ networks }) => networks)) {
    for (const [name, service] of Object.entries(services)) {
      const blueprint = blueprints.get(service.blueprint);
      const guarded = takesAllowRule(blueprint) ? withGuardedSites(service, blueprint, access) : service;
      if (guarded !== service) services = { ...services, [name]: guarded };
    }
  }
  return services === spec.services ? spec : { ...spec, services };
}

function withGuardedSites(balancer: ServiceSpec, blueprint: Blueprint, access: AdminAccess): ServiceSpec {
  // One override can set the backends, and another the virtual hosts.
  const variants = resolveEachLayer(blueprint, balancer).flatMap(
    ({ params }) => readBalancerParams(params) ?? [],
  );
  const backends = new Set(variants.flatMap((params) => backendsTo(access, params)));
  if (backends.size === 0) return balancer;
  const networks = allowListOf(access.networks ?? []).filter((one) => one !== allNodes || blueprint.adapter);
  let service = balancer;
  for (const layer of paramLayers(balancer)) {
    const sites = resolveLayers(blueprint, [layer]).params['sites'] as unknown as VirtualHost[];
    const guarded = sites.map((site) => withAdminRoutes(site, backends, networks));
    if (guarded.every((site, index) => site === sites[index])) continue;
    const params = { ...layer.params, sites: guarded as unknown as Params[] };
    const [key, place] = layer.path as ['params' | 'perSite' | 'perNode', string?];
    service = { ...service, [key]: place === undefined ? params : { ...service[key], [place]: params } };
  }
  return service;
}
