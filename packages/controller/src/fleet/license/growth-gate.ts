import { SerialQueue } from '@shoal/common';
import type { NodePlace } from '../../records/manifests/manifests.js';
import { checkMove, checkNewNode, type Fleet, type GrowthLimits } from './growth.js';

export interface GrowthGateDeps {
  readonly limits: () => GrowthLimits;
  readonly fleet: () => Fleet;
}

/**
 * Enforces the license's limits on nodes and sites. Nodes are admitted one at a time, so that simultaneous
 * requests can't exceed a limit together. Nodes that are already enrolled are never affected.
 */
export class GrowthGate {
  readonly #deps: GrowthGateDeps;
  readonly #queue = new SerialQueue();
  #refused = 0;

  constructor(deps: GrowthGateDeps) {
    this.#deps = deps;
  }

  /** The limits in force. */
  get limits(): GrowthLimits {
    return this.#deps.limits();
  }

  get fleet(): Fleet {
    return this.#deps.fleet();
  }

  /** How many nodes and moves were refused. */
  get refused(): number {
    return this.#refused;
  }

  /**
   * Checks early whether the node could join now; `enroll` decides.
   * @throws ShoalError `resource_exhausted`
   */
  check(node: NodePlace): void {
    this.#judge(() => checkNewNode(node, this.fleet, this.#deps.limits()));
  }

  /**
   * Runs `body`, which enrolls a node, if the license allows it. The node must be in `fleet` once `body` has
   * resolved.
   *
   * @throws ShoalError `resource_exhausted`, and what `body` throws
   */
  enroll<T>(node: NodePlace, body: () => Promise<T>): Promise<T> {
    return this.#queue.run(() => {
      this.check(node);
      return body();
    });
  }

  /** Like `enroll`, for a node that moves to another site. */
  move<T>(node: NodePlace, body: () => Promise<T>): Promise<T> {
    return this.#queue.run(() => {
      this.#judge(() => checkMove(node, this.fleet, this.#deps.limits()));
      return body();
    });
  }

  #judge(check: () => void): void {
    try {
      check();
    } catch (thrown) {
      this.#refused += 1;
      throw thrown;
    }
  }
}
