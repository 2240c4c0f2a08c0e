import type { Logger, NodeView, SerialQueue } from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import type { GossipKeys } from '../fleet/gossip-keys/gossip-keys.js';
import { checkDrainable, type DrainRequests } from '../fleet/nodes/drain-requests.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import type { AbsenceTracker } from './placement/absence-tracker.js';

export interface NodeChangesDeps {
  readonly nodes: Pick<Nodes, 'view' | 'desiredServices' | 'drainChanged' | 'remove' | 'record' | 'forget'>;
  readonly absences: Pick<AbsenceTracker, 'of'>;
  readonly logger: Logger;
  readonly drains: Pick<DrainRequests, 'add' | 'remove'>;
  readonly gossipKeys: Pick<GossipKeys, 'removing'>;
  /** Whether the gossip keys are rotated when a node is removed. */
  readonly rotateOnRemoval: boolean;
  /** Shared with rollouts, so that a node doesn't change while a rollout is advanced. */
  readonly queue: SerialQueue;
  readonly now: () => number;
}

/** Changes that operators make to a single node. */
export class NodeChanges {
  readonly #deps: NodeChangesDeps;

  constructor(deps: NodeChangesDeps) {
    this.#deps = deps;
  }

  /**
   * Drains the node, or one of its services.
   * @throws ShoalError `not_found`
   */
  drain(name: string, service: string | undefined, { name: by }: Pick<Actor, 'name'>): Promise<NodeView> {
    const { nodes, drains, queue, now } = this.#deps;
    return queue.run(async () => {
      const view = nodes.view(name);
      if (service !== undefined) checkDrainable(view, nodes.desiredServices(name), service);
      await drains.add(name, service, { by, at: now() });
      nodes.drainChanged(name);
      return nodes.view(name);
    });
  }

  /**
   * Cancels `drain`.
   * @throws ShoalError `not_found`, or `failed_precondition` for a service if the whole node is drained
   */
  undrain(name: string, service?: string): Promise<NodeView> {
    const { nodes, drains, queue } = this.#deps;
    return queue.run(async () => {
      nodes.view(name);
      await drains.remove(name, service);
      nodes.drainChanged(name);
      return nodes.view(name);
    });
  }

  /** Removes an ephemeral node if its host is gone, and returns whether it did. Its token has the gossip key anyway. */
  forget(name: string): Promise<boolean> {
    const { nodes, absences, logger, queue } = this.#deps;
    return queue.run(async () => {
      if (!nodes.record(name)?.ephemeral || !absences.of(name).isMissing) return false;
      await nodes.forget(name);
      logger.info({ node: name }, 'ephemeral node forgotten');
      return true;
    });
  }

  /**
   * Removes the node from the cluster. Returns whether the gossip keys are being rotated, or will be, because
   * the node knows them.
   * @throws ShoalError `not_found`
   */
  async remove(
    name: string,
    actor: Actor,
    { keepGossipKey = false }: { readonly keepGossipKey?: boolean } = {},
  ): Promise<boolean> {
    const { nodes, gossipKeys, rotateOnRemoval, queue } = this.#deps;
    const remove = (): Promise<void> => queue.run(() => nodes.remove(name));
    if (rotateOnRemoval && !keepGossipKey) return gossipKeys.removing(name, actor, remove);
    await remove();
    return false;
  }
}
