import { disruptionObstacle, type Instance } from '@shoal/common';
import type { Observation } from './state.js';

/**
 * Lets the nodes of a service with `peers` change only one at a time, whatever the strategy. Only an agent knows whether
 * its change needs a restart, so it asks about the policy's other guards.
 */
export class PeerLocks {
  readonly #nodes: Observation['nodes'];
  /** By service. */
  readonly #changing = new Map<string, Instance[]>();

  /** `changing`: the nodes that are in progress. */
  constructor(nodes: Observation['nodes'], changing: Iterable<string>) {
    this.#nodes = nodes;
    for (const node of changing) this.#begin(node);
  }

  /** Whether the node can start now. If so, its peers can't. */
  take(node: string): boolean {
    const own: Instance = { node, state: 'serving' };
    const isFree = this.#servicesOf(node).every(
      (service) =>
        !disruptionObstacle({ service, own, others: this.#changing.get(service) ?? [], takesTurns: true }),
    );
    if (isFree) this.#begin(node);
    return isFree;
  }

  #begin(node: string): void {
    for (const service of this.#servicesOf(node)) this.#changing.set(service, [{ node, state: 'changing' }]);
  }

  #servicesOf(node: string): readonly string[] {
    return this.#nodes.get(node)?.peerServices ?? [];
  }
}
