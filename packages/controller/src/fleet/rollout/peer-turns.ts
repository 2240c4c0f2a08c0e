import type { Observation } from './state.js';

/** Lets the nodes of a service with `peers` change only one at a time, whatever the strategy. */
export class PeerTurns {
  readonly #nodes: Observation['nodes'];
  readonly #busy: Set<string>;

  /** `changing`: the nodes that are in progress. */
  constructor(nodes: Observation['nodes'], changing: Iterable<string>) {
    this.#nodes = nodes;
    this.#busy = new Set([...changing].flatMap((node) => this.#servicesOf(node)));
  }

  /** Whether the node can start now. If so, its peers can't. */
  take(node: string): boolean {
    const services = this.#servicesOf(node);
    if (services.some((service) => this.#busy.has(service))) return false;
    for (const service of services) this.#busy.add(service);
    return true;
  }

  #servicesOf(node: string): readonly string[] {
    return this.#nodes.get(node)?.peerServices ?? [];
  }
}
