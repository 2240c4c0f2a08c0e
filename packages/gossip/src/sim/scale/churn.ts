import { pickSome } from '../../core/base/random.js';
import type { GossipEvent } from '../../core/index.js';
import type { SimNode } from '../world/sim-node.js';
import type { Watcher, World } from '../world/world.js';

/** Of those who go, the share that says goodbye; of the others half take their host along. */
const LEAVE_SHARE = 0.2;

/** Nodes that a joining node is told of. */
const CONTACTS = 3;

/** Lets nodes join, leave and crash at random times. */
export class Churn implements Watcher {
  readonly #world: World;
  readonly #random: () => number;
  readonly #meanGapMs: number;
  readonly #members: SimNode[];
  #next: number;
  #ended = false;
  crashes: number = 0;
  leaves: number = 0;
  joins: number = 0;

  /** @param meanGapMs between two nodes that go, and between two that join. */
  constructor(world: World, random: () => number, meanGapMs: number) {
    this.#world = world;
    this.#random = random;
    this.#meanGapMs = meanGapMs;
    this.#members = [...world.nodes];
    this.#next = world.size + 1;
  }

  /** The nodes that run and have not begun to leave. */
  get members(): readonly SimNode[] {
    return this.#members;
  }

  begin(): void {
    this.#world.watch(this);
    for (const act of [() => this.#goOne(), () => this.#joinOne()]) this.#repeat(act);
  }

  end(): void {
    this.#ended = true;
  }

  /** A node that has left ends its process. */
  heard(node: SimNode, event: GossipEvent): void {
    if (event.kind === 'left') this.#world.after(0, () => node.stop());
  }

  #repeat(act: () => void): void {
    if (!Number.isFinite(this.#meanGapMs)) return;
    this.#world.after(-Math.log(1 - this.#random()) * this.#meanGapMs, () => {
      if (this.#ended) return;
      act();
      this.#repeat(act);
    });
  }

  #goOne(): void {
    const at = Math.floor(this.#random() * this.#members.length);
    const node = this.#members[at];
    const last = this.#members.pop();
    if (!node || !last) return;
    if (node !== last) this.#members[at] = last;
    const kind = this.#random();
    if (kind < LEAVE_SHARE) this.#leave(node);
    else {
      this.crashes++;
      if (kind < (1 + LEAVE_SHARE) / 2) node.stop();
      else node.vanish();
    }
  }

  #leave(node: SimNode): void {
    this.leaves++;
    node.leave();
  }

  #joinOne(): void {
    this.joins++;
    const contacts = pickSome(this.#random, this.#members, CONTACTS, () => true);
    const node = this.#world.add(`n${this.#next++}`);
    node.core.setSeeds(contacts.map((contact) => contact.address));
    for (const contact of contacts) node.core.join(contact.address);
    this.#members.push(node);
  }
}
