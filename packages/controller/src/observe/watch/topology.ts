import {
  type BalancerParams,
  type BalancerTimeouts,
  balancerParamsOf,
  balancerTimeouts,
  getOrAdd,
  isBalancer,
  mainPort,
  type Pool,
  type ProxiedSite,
  poolsAmong,
  proxiedSites,
  reachable,
  runsOn,
  type ServiceGraph,
  type ServiceSpec,
  serviceGraph,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';

/** A service whose requests depend on the answers of another one. */
export interface Caller {
  readonly name: string;
  /** The load balancers, and the callers with a local proxy, that get those answers first. */
  readonly senders: readonly string[];
}

/** What the gates ask about a revision. Which service uses which is in its `graph`. */
export class Topology {
  readonly content: Pick<RevisionContent, 'spec' | 'blueprints'>;
  readonly graph: ServiceGraph;
  readonly #former: Topology['content'] | undefined;
  #balancers: readonly BalancerParams[] | undefined;

  /** `former`: the revision that a rollout replaces with this one. */
  constructor(content: Topology['content'], former?: Topology['content']) {
    this.#former = former;
    this.content = content;
    this.graph = serviceGraph(content);
  }

  /** Undefined if the revision has none of that name. */
  service(name: string): ServiceSpec | undefined {
    const { services } = this.content.spec;
    return Object.hasOwn(services, name) ? services[name] : undefined;
  }

  /** The pools through which a service gets HTTP requests. */
  httpPools(service: string): Pool[] {
    return poolsAmong(this.graph.to(service)).filter(({ protocol }) => protocol !== 'tcp');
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

  /** Who calls a service through a local proxy or a load balancer, and who calls those. Load balancers are left out. */
  callers(service: string): Caller[] {
    const pools = this.httpPools(service).filter(({ balancer }) => balancer !== service);
    const senders = new Map<string, string[]>();
    const usersOf = (name: string): string[] =>
      [
        ...poolsAmong(this.graph.to(name)).map(({ balancer }) => balancer),
        ...this.graph.to(name, 'call', 'address').map(({ from }) => from),
      ].filter((user) => user !== service);
    for (const sender of new Set(pools.map(({ balancer }) => balancer)))
      for (const name of reachable([sender], usersOf)) getOrAdd(senders, name, () => []).push(sender);
    const passesOn = (name: string): boolean =>
      isBalancer(this.content.blueprints.get(this.service(name)?.blueprint ?? '')) ||
      pools.some(({ balancer, isCall }) => balancer === name && !isCall);
    return [...senders].flatMap(([name, senders]) => (passesOn(name) ? [] : { name, senders }));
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
    return this.graph.to(service).some(({ kind, pool }) => kind === 'address' || pool?.protocol === 'tcp');
  }

  /** All dependencies of a service, and also those of its backends whose port the spec doesn't give. */
  references(name: string): string[] {
    return [...this.graph.allDependencies(name), ...this.graph.from(name, 'backend').map(({ to }) => to)];
  }

  /** Those of these nodes that run a service. */
  nodesOf(name: string, places: readonly NodePlace[]): NodePlace[] {
    const service = this.service(name);
    return service === undefined ? [] : places.filter((place) => runsOn(service, place));
  }
}
