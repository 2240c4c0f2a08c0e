import {
  addressReferences,
  type BalancerParams,
  type BalancerTimeouts,
  balancerParamsOf,
  balancerTimeouts,
  type Call,
  callsOf,
  getOrAdd,
  isBalancer,
  isCall,
  mainPort,
  type Pool,
  type ProxiedSite,
  poolsOf,
  proxiedSites,
  runsOn,
  type ServiceSpec,
  serviceReferences,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';

/** A service whose requests depend on the answers of another one. */
export interface Caller {
  readonly name: string;
  /** The load balancers, and the callers with a local proxy, that get those answers first. */
  readonly senders: readonly string[];
}

/** How the services of a revision depend on each other. */
export class Topology {
  readonly content: Pick<RevisionContent, 'spec' | 'blueprints'>;
  readonly pools: readonly Pool[];
  readonly #former: Topology['content'] | undefined;
  #balancers: readonly BalancerParams[] | undefined;
  #calls: readonly Call[] | undefined;
  #users: Map<string, string[]> | undefined;

  /** `former`: the revision that a rollout replaces with this one. */
  constructor(content: Topology['content'], former?: Topology['content']) {
    this.#former = former;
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

  /** The ports on which members of these pools of one service get requests. Some may still have its former main port. */
  memberPorts(pools: readonly Pool[]): number[] {
    const ports = pools.flatMap(({ service, port }) => {
      const [before, after] = [this.#former, this.content].map(
        (one) => one && mainPort(one.spec, service, one.blueprints),
      );
      return port === after && before !== undefined ? [port, before] : port;
    });
    return [...new Set(ports)];
  }

  /** The calls that reach a service through local proxies. */
  calls(service: string): Call[] {
    this.#calls ??= callsOf(this.content.spec, this.content.blueprints);
    return this.#calls.filter((call) => call.service === service);
  }

  /** Who calls a service through a local proxy or a load balancer, and who calls those. Load balancers are left out. */
  callers(service: string): Caller[] {
    const pools = this.httpPools(service).filter(({ balancer }) => balancer !== service);
    const senders = new Map<string, string[]>();
    for (const sender of new Set(pools.map(({ balancer }) => balancer))) {
      const reached = new Set([sender]);
      // The loop also visits entries that are added to the set.
      for (const name of reached) {
        getOrAdd(senders, name, () => []).push(sender);
        for (const user of this.#usersOf(name)) if (user !== service) reached.add(user);
      }
    }
    const passesOn = (name: string): boolean =>
      isBalancer(this.content.blueprints.get(this.service(name)?.blueprint ?? '')) ||
      pools.some(({ balancer, isCall }) => balancer === name && !isCall);
    return [...senders].flatMap(([name, senders]) => (passesOn(name) ? [] : { name, senders }));
  }

  /** The services that have this one's address, or a pool of it. */
  #usersOf(service: string): readonly string[] {
    if (this.#users === undefined) {
      const { spec, blueprints } = this.content;
      this.#users = new Map();
      for (const pool of this.pools) getOrAdd(this.#users, pool.service, () => []).push(pool.balancer);
      for (const [user, one] of Object.entries(spec.services))
        for (const { name } of addressReferences(one, blueprints))
          getOrAdd(this.#users, name, () => []).push(user);
    }
    return this.#users.get(service) ?? [];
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
