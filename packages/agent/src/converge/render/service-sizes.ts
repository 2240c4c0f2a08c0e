import { disruptionObstacle } from '@shoal/common';
import { disruptionOf, type GossipView, rankOf } from '../drain/instances.js';

/** How long a service must have a new number of nodes before templates see it, in milliseconds. */
export const settleMs: number = 5 * 60_000;
/** Extra delay for each further node of the service, in milliseconds: longer than a drained restart. */
export const staggerMs: number = 60_000;
/** When to check again while the disruption policy objects, in milliseconds. */
const retryMs = 5_000;

/** What counting a service's nodes needs. */
export interface SizeQuery extends GossipView {
  /** The number that templates last received; undefined if none yet. */
  readonly known: number | undefined;
  readonly now: number;
}

/** A service's number of nodes, for its templates. */
export interface SizeAnswer {
  readonly size: number;
  /** Milliseconds until a new number may be used; undefined: nothing changes. */
  readonly againIn?: number;
}

/**
 * Counts the nodes of a service, with a delay. Templates use the number for shares of a rate limit, so a new
 * one may require a restart. A change must last for five minutes. Then the nodes switch one by one in the
 * order of their names, each when the disruption policy allows it. The first number is used immediately.
 */
export class ServiceSizes {
  readonly #changed = new Map<string, { readonly size: number; readonly since: number }>();

  ask({ known, now, ...view }: SizeQuery): SizeAnswer {
    const { service } = view;
    const disruption = disruptionOf(view, 'changing');
    const size = disruption.others.length + 1;
    if (known === undefined || known === size) {
      this.#changed.delete(service);
      return { size };
    }
    const wait = this.#sinceWhen(service, size, now) + settleMs + rankOf(disruption) * staggerMs - now;
    if (wait > 0) return { size: known, againIn: wait };
    if (disruptionObstacle(disruption)) return { size: known, againIn: retryMs };
    return { size };
  }

  #sinceWhen(service: string, size: number, now: number): number {
    const changed = this.#changed.get(service);
    if (changed?.size === size) return changed.since;
    this.#changed.set(service, { size, since: now });
    return now;
  }
}
