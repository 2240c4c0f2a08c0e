import type { GossipEvent } from '../../core/index.js';
import type { GroundTruth } from '../invariants/truth.js';
import type { SimNode } from '../world/sim-node.js';
import type { Watcher } from '../world/world.js';
import type { Partitions } from './partitions.js';

/** What was believed of nodes that ran. */
export interface MistakeCounts {
  /** Suspicions raised, by all nodes together; without those across a partition. */
  readonly suspected: number;
  /** Nodes declared dead by a node that no partition had separated from them: false deaths. */
  readonly dead: number;
  /** Nodes declared dead by a node on the other side of a partition. */
  readonly cutOff: number;
  /** Those of `cutOff` whose own side heard that verdict after the partition's end, and believed it for a while. */
  readonly carriedOver: number;
}

/** Counts suspicions and deaths of nodes that ran. */
export class Mistakes implements Watcher {
  readonly #truth: GroundTruth;
  readonly #partitions: Partitions;
  readonly #dead = new Set<string>();
  readonly #cutOff = new Set<string>();
  readonly #carriedOver = new Set<string>();
  #suspected = 0;

  constructor(truth: GroundTruth, partitions: Partitions) {
    this.#truth = truth;
    this.#partitions = partitions;
  }

  get counts(): MistakeCounts {
    return {
      suspected: this.#suspected,
      dead: this.#dead.size,
      cutOff: this.#cutOff.size,
      carriedOver: this.#carriedOver.size,
    };
  }

  heard(node: SimNode, event: GossipEvent): void {
    if (event.kind !== 'member' || (event.change !== 'suspect' && event.change !== 'fail')) return;
    const { name } = event.node;
    const subject = this.#truth.of(name);
    if (!subject || !this.#truth.isMember(subject)) return;
    const across = this.#partitions.separated(event.from, name);
    if (event.change === 'suspect') {
      if (event.from === node.name && !across) this.#suspected++;
    } else if (!across) this.#dead.add(name);
    else {
      this.#cutOff.add(name);
      if (!this.#partitions.separated(node.name, name)) this.#carriedOver.add(name);
    }
  }
}
