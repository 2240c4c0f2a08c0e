import {
  allServicesTag,
  type BlueprintSet,
  compareVersions,
  listed,
  type MemberView,
  mayOverflowTags,
  type NodeView,
  runsOn,
  type Spec,
  servicesOfTags,
  servicesOn,
  usersByService,
} from '@shoal/common';

type Node = Pick<NodeView, 'name' | 'site' | 'agentVersion'>;

/** The first version that gossips and reads all services of a node. Earlier ones only know about twenty. */
const firstComplete = '0.2.0';

/** Finds services that are missing from pools because an old agent can't gossip or read that many. */
export class TruncatedTags {
  readonly #spec: Pick<Spec, 'services'>;
  readonly #nodes: readonly Node[];
  readonly #old: readonly Node[];
  readonly #users: ReturnType<typeof usersByService>;

  constructor(spec: Pick<Spec, 'services'>, blueprints: BlueprintSet, nodes: readonly Node[]) {
    this.#spec = spec;
    this.#nodes = nodes;
    this.#old = nodes.filter(
      ({ agentVersion }) => agentVersion !== '' && compareVersions(agentVersion, firstComplete) < 0,
    );
    this.#users = this.#old.length === 0 ? new Map() : usersByService(spec, blueprints);
  }

  /** Why load balancers don't see a service that runs on a node with these tags; undefined: they do. */
  reason(service: string, node: string, tags: MemberView['tags'] = {}): string | undefined {
    const old = this.#oldAgents(service, node);
    if (old.length === 0 || Object.hasOwn(servicesOfTags(tags), service)) return undefined;
    const isCut = allServicesTag in tags || tags['svc']?.includes('+');
    return isCut ? `Not in the pool: ${advice(node, old)}` : undefined;
  }

  /** A warning for each node on which that can happen with this spec. */
  warnings(): string[] {
    return (this.#users.size === 0 ? [] : this.#nodes).flatMap((node) => {
      const services = servicesOn(this.#spec, node);
      if (!mayOverflowTags(services)) return [];
      const old = new Set(services.flatMap((service) => this.#oldAgents(service, node.name)));
      return old.size === 0 ? [] : `Services may be left out of their pools: ${advice(node.name, [...old])}`;
    });
  }

  /** The nodes with an old agent that have to gossip or read the service. */
  #oldAgents(service: string, node: string): string[] {
    const users = this.#users.get(service) ?? [];
    return this.#old
      .filter((old) => users.some((user) => old.name === node || runsOn(user, old)))
      .map(({ name }) => name);
  }
}

function advice(node: string, old: readonly string[]): string {
  return `${node} has too many services for the old agent on ${listed(old, 3)}. To fix it: shoal upgrade`;
}
