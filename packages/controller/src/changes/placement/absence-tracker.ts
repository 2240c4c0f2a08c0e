import type { Nodes } from '../../fleet/nodes/nodes.js';
import { awayMs, startGraceMs } from '../../fleet/nodes/presence.js';
import type { Membership } from '../../records/cluster/membership.js';

export interface AbsenceTrackerDeps {
  readonly nodes: Pick<Nodes, 'places' | 'has' | 'connection' | 'onChange'>;
  readonly membership: Pick<Membership, 'member'>;
  /** A clock in ms that is never set. */
  readonly monotonic: () => number;
}

interface Spell {
  readonly isMissing: boolean;
  readonly since: number;
}

/**
 * Knows since when each node has been missing: it has no connection, and the gossip doesn't see it either. A node
 * that only lost its way to the controller still serves.
 */
export class AbsenceTracker {
  readonly #deps: AbsenceTrackerDeps;
  readonly #spells = new Map<string, Spell>();

  constructor(deps: AbsenceTrackerDeps) {
    this.#deps = deps;
    const { nodes, monotonic } = deps;
    const graceMs = awayMs + startGraceMs(nodes.places().length);
    for (const { name } of nodes.places()) {
      const isMissing = this.#isMissing(name);
      // The agents need some time to find a controller that has just started.
      this.#spells.set(name, { isMissing, since: monotonic() + (isMissing ? graceMs : 0) });
    }
    nodes.onChange((name) => this.#update(name), ['presence']);
  }

  /** Whether the node is missing, and how long that has been so, in ms. */
  of(name: string): { readonly isMissing: boolean; readonly forMs: number } {
    const now = this.#deps.monotonic();
    const { isMissing, since } = this.#spells.get(name) ?? { isMissing: true, since: now };
    return { isMissing, forMs: Math.max(0, now - since) };
  }

  #update(name: string): void {
    const isMissing = this.#isMissing(name);
    if (!this.#deps.nodes.has(name)) this.#spells.delete(name);
    else if (this.#spells.get(name)?.isMissing !== isMissing)
      this.#spells.set(name, { isMissing, since: this.#deps.monotonic() });
  }

  #isMissing(name: string): boolean {
    const { nodes, membership } = this.#deps;
    if (nodes.connection(name) !== null) return false;
    const state = membership.member(name)?.state;
    return state !== 'alive' && state !== 'suspect';
  }
}
