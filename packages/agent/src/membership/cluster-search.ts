import { type Logger, messageOf } from '@shoal/common';
import type { Gossip } from '@shoal/gossip';

/** Whether no other member is alive. */
export function isAlone(gossip: Gossip): boolean {
  return !gossip.members().some((member) => !member.self && member.state === 'alive');
}

/** Joins the gossip, and tries again for as long as this node is alone. */
export class ClusterSearch {
  readonly #gossip: () => Gossip | undefined;
  readonly #places: () => readonly string[];
  readonly #logger: Logger;
  readonly #waitMs: number;
  #timer: NodeJS.Timeout | undefined;

  /** `places`: the addresses to try. `waitMs`: average wait between two attempts. */
  constructor(
    gossip: () => Gossip | undefined,
    places: () => readonly string[],
    logger: Logger,
    waitMs: number,
  ) {
    this.#gossip = gossip;
    this.#places = places;
    this.#logger = logger;
    this.#waitMs = waitMs;
  }

  /** Makes an attempt now. Does nothing outside the gossip. */
  async start(): Promise<void> {
    this.stop();
    const gossip = this.#gossip();
    if (gossip === undefined) return;
    const places = this.#places();
    if (places.length > 0) {
      await gossip.join(places).catch((error: unknown) => {
        this.#logger.debug({ reason: messageOf(error) }, 'no member of the cluster answers');
      });
    }
    if (gossip !== this.#gossip() || !isAlone(gossip)) return;
    const waitMs = this.#waitMs * (0.75 + Math.random() / 2);
    this.#timer = setTimeout(() => void this.start(), waitMs).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
