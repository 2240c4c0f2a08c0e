import { disruptionObstacle } from '@shoal/common';
import { disruptionOf, type GossipView, rankOf, turnMs } from '../drain/instances.js';

/** Delay for each further node in a slow turn, in milliseconds: a primary hands over before it announces its drain. */
const slowTurnMs = 60_000;
/** Longest wait for each node before this one, in milliseconds. */
const longestTurnMs = 30_000;
/**
 * Delay per node outside of the gossip, in milliseconds: such nodes may not see whether the previous one is
 * back.
 */
const degradedTurnMs = 10_000;
/** By then the last of such nodes starts, in milliseconds; if there are many, several start together. */
export const degradedWithinMs: number = 60_000;
/** What deciding about a restart for changed members or a changed lease needs. */
export interface RestartRequest extends GossipView {
  /** This node has left the gossip, so the members' tags may be outdated. */
  readonly membersFrozen: boolean;
  /** The restart can wait, and two nodes must not be out together. */
  readonly isSlow?: boolean;
  /** By `Clock.elapsed`. */
  readonly now: number;
}

interface Waiting {
  readonly since: number;
  /** When another node was last seen draining or unhealthy. */
  busyAt: number;
}

/**
 * Decides when a service may restart here after members or the lease changed. That happens on all of its
 * nodes at once, and no node coordinates them. They take turns in the order of their names: each starts when
 * no other node is draining the service or unhealthy, and at the latest after half a minute for each node
 * before it. Nodes outside of the gossip only use the time. A quorum always holds.
 */
export class RestartScheduler {
  readonly #waiting = new Map<string, Waiting>();

  /** Whether the service may restart now. */
  mayRestartNow({ membersFrozen, isSlow, now, ...view }: RestartRequest): boolean {
    const { service } = view;
    const living = disruptionOf({ ...view, definition: undefined }, 'changing');
    const { others } = living;
    const waiting = this.#waiting.get(service) ?? { since: now, busyAt: Number.NEGATIVE_INFINITY };
    this.#waiting.set(service, waiting);
    // The free tier's limits and new backends can't wait for another healthy node, which may never come.
    if (disruptionObstacle({ ...disruptionOf(view, 'drained'), allowsDowntime: true })) return false;
    const rank = rankOf(living);
    if (membersFrozen) {
      const eachMs = Math.min(degradedTurnMs, degradedWithinMs / (others.length + 1));
      return now - waiting.since >= rank * eachMs;
    }
    const isBusy = others.some(({ state }) => state !== 'serving');
    if (isBusy) waiting.busyAt = now;
    const quietMs = now - Math.max(waiting.since, waiting.busyAt);
    if (isSlow && now - waiting.since < rank * slowTurnMs) return false;
    const hadTheirTurn = now - waiting.since >= (rank + 1) * (isSlow ? 3 * slowTurnMs : longestTurnMs);
    return others.length === 0 || (!isBusy && quietMs >= rank * turnMs) || hadTheirTurn;
  }

  /** The service no longer waits. */
  forget(service: string): void {
    this.#waiting.delete(service);
  }
}
