import {
  addressReferences,
  type BalancerParams,
  type BalancerTimeouts,
  balancerParamsOf,
  balancerTimeouts,
  isCall,
  type Pool,
  type ProxiedSite,
  poolsOf,
  proxiedSites,
  runsOn,
  type ServiceSpec,
  serviceReferences,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';

/** How the services of a revision depend on each other. */
export class Topology {
  readonly content: Pick<RevisionContent, 'spec' | 'blueprints'>;
  readonly pools: readonly Pool[];
  #balancers: readonly BalancerParams[] | undefined;

  constructor(content: Pick<RevisionContent, 'spec' | 'blueprints'>) {
    this.content = content;
    this.pools = poolsOf(content.spec, content.blueprints);
  }

  /** Undefined if the revision has none of that name. */
  service(name: string): ServiceSpec | undefined {
    const { services } = this.content.spec;
    return Object.hasOwn(services, name) ? services[name] : undefined;
  }

  /** The pools through which a service gets HTTP requests. */
  httpPools(service: string): Pool[] {
    return this.pools.filter((pool) => pool.service === service && pool.protocol !== 'tcp');
  }

  /** The virtual hosts that lead to a service. */
  sites(service: string): ProxiedSite[] {
    this.#balancers ??= balancerParamsOf(this.content);
    return proxiedSites(service, this.#balancers);
  }

  /** How long each load balancer of a service waits for it. */
  timeouts(service: string): BalancerTimeouts[] {
    this.#balancers ??= balancerParamsOf(this.content);
    return this.#balancers.flatMap((params) => balancerTimeouts(service, params) ?? []);
  }

  /** Whether a service has clients besides HTTP pools: TCP ones, or services that have a node's address. */
  hasOtherClients(service: string): boolean {
    const { spec, blueprints } = this.content;
    return (
      this.pools.some((pool) => pool.service === service && pool.protocol === 'tcp') ||
      Object.values(spec.services).some((one) =>
        addressReferences(one, blueprints).some((to) => to.name === service && !isCall(to, spec, blueprints)),
      )
    );
  }

  /** What a service needs or sends requests to, directly or through others. */
  needs(service: string): string[] {
    const found = new Set([service]);
    // The loop also visits entries that are added to the set.
    for (const name of found) {
      for (const needed of this.service(name)?.needs ?? []) found.add(needed);
      for (const pool of this.pools) if (pool.balancer === name) found.add(pool.service);
    }
    return [...found].slice(1);
  }

  /** What a service needs, and the services that its parameters name. */
  references(name: string): string[] {
    const service = this.service(name);
    const blueprint = service && this.content.blueprints.get(service.blueprint);
    const named = service && blueprint ? serviceReferences(blueprint, service) : [];
    return [...this.needs(name), ...named.map((one) => one.service)];
  }

  /** Those of these nodes that run a service. */
  nodesOf(name: string, places: readonly NodePlace[]): NodePlace[] {
    const service = this.service(name);
    return service === undefined ? [] : places.filter((place) => runsOn(service, place));
  }
}
