import { pickSome } from '../../core/base/random.js';
import type { Fate, GroundTruth } from '../invariants/truth.js';
import type { SimNode } from '../world/sim-node.js';
import type { World } from '../world/world.js';

/** One partition. Times are virtual ms. */
export interface Partition {
  /** How many nodes were cut off from the others. */
  readonly nodes: number;
  readonly endedAt: number;
  /** From its end until each side saw all of the other as alive again; undefined if that never happened. */
  healedMs: number | undefined;
}

/** Time between looks at whether a partition has healed. */
const LOOK_MS = 500;

/** For this long after its end, a partition still explains a verdict across it. */
const AFTERMATH_MS = 60_000;

/** Cuts groups of nodes off for a while, and measures how soon both sides are one cluster again. */
export class Partitions {
  readonly #world: World;
  readonly #truth: GroundTruth;
  readonly #random: () => number;
  #cutOff: ReadonlySet<string> = new Set();
  /** Those that have ended. */
  readonly ended: Partition[] = [];

  constructor(world: World, truth: GroundTruth, random: () => number) {
    this.#world = world;
    this.#truth = truth;
    this.#random = random;
  }

  /** Says whether a partition that lasts, or has just ended, had two nodes on different sides. */
  separated(a: string, b: string): boolean {
    return this.#cutOff.has(a) !== this.#cutOff.has(b);
  }

  /** Cuts `count` random ones of `members` off for `forMs`. One partition at a time. */
  cutOff(members: readonly SimNode[], count: number, forMs: number): void {
    const nodes = pickSome(this.#random, members, count, () => true);
    if (nodes.length === 0) return;
    const names = nodes.map((node) => node.name);
    this.#cutOff = new Set(names);
    this.#truth.disturb(names);
    this.#world.network.isolate(nodes.map((node) => node.place));
    this.#world.after(forMs, () => this.#end(names));
  }

  #end(names: readonly string[]): void {
    this.#world.heal();
    this.#truth.settle(names);
    const partition: Partition = { nodes: names.length, endedAt: this.#world.now, healedMs: undefined };
    this.ended.push(partition);
    const inside = this.#truth.fates.filter((fate) => this.#cutOff.has(fate.name));
    const outside = this.#truth.fates.filter((fate) => !this.#cutOff.has(fate.name));
    const look = (): void => {
      if (inside.every((a) => outside.every((b) => this.#together(a, b))))
        partition.healedMs = this.#world.now - partition.endedAt;
      else this.#world.after(LOOK_MS, look);
    };
    look();
    this.#world.after(AFTERMATH_MS, () => {
      this.#cutOff = new Set();
    });
  }

  #together(a: Fate, b: Fate): boolean {
    if (!this.#truth.isMember(a) || !this.#truth.isMember(b)) return true;
    return a.node.status(b.name) === 'alive' && b.node.status(a.name) === 'alive';
  }
}
