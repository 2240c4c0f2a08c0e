import type { Address } from '../base/address.js';
import { randomBelow } from '../base/random.js';
import type { Context } from '../context/context.js';
import type { Synchronizer } from './synchronizer.js';

/** Attempts per interval that the whole cluster makes for each lost peer, on average. */
const ATTEMPTS_PER_INTERVAL = 3;

/** Gossip rounds that both sides get for refuting before the second exchange. */
const RESYNC_ROUNDS = 5;

/**
 * Reaches out to seeds and to nodes lost by a failure, so that the halves of a healed partition find each other
 * again; memberlist alone forgets them for good.
 */
export class Rejoiner {
  readonly #context: Context;
  readonly #sync: Synchronizer;
  #seeds: readonly Address[] = [];

  constructor(context: Context, sync: Synchronizer) {
    this.#context = context;
    this.#sync = sync;
  }

  start(): void {
    const { host, config } = this.#context;
    host.schedule((0.5 + host.random() / 2) * config.rejoinIntervalMs, { kind: 'rejoin' });
  }

  /** Addresses to try for ever while no active node has them. */
  setSeeds(seeds: readonly Address[]): void {
    this.#seeds = seeds;
  }

  timer(): void {
    if (this.#context.leaving) return;
    this.#tryOne(this.#seeds);
    this.#tryOne(this.#context.nodes.lostAddresses());
    this.start();
  }

  /** After reaching a lost peer: exchange again once both sides could refute what they believed of each other. */
  reached(to: Address): void {
    const { host, config } = this.#context;
    host.schedule(RESYNC_ROUNDS * config.gossipIntervalMs, { kind: 'resync', to });
  }

  /** Maybe exchanges with one of the addresses that no active node has. */
  #tryOne(candidates: readonly Address[]): void {
    const { host, nodes, counters } = this.#context;
    const dice = host.random();
    if (dice >= this.#share(candidates.length)) return;
    // A lost peer may be back under another name.
    const absent = candidates.filter((address) => !nodes.isActiveAt(address));
    const to = absent[randomBelow(() => host.random(), absent.length)];
    if (!to || dice >= this.#share(absent.length)) return;
    counters.rejoins++;
    this.#sync.exchange(to, 'rejoin');
  }

  /** This node's share in the attempts of one interval. */
  #share(candidates: number): number {
    return (ATTEMPTS_PER_INTERVAL * candidates) / this.#context.nodes.active;
  }
}
