import type { KeyHolder } from '../nodes/key-holder.js';

/** Detects changes of a node that matter for gossip keys; most changes in the gossip don't. */
export class HolderChanges {
  /** The relevant state of each node at its last change, by name. */
  readonly #last = new Map<string, string>();

  /** How many nodes are known. */
  get size(): number {
    return this.#last.size;
  }

  /**
   * Whether the node has changed since its last call; true for the first one. `holder`: undefined if the node
   * was removed.
   */
  isNew(name: string, holder: KeyHolder | undefined): boolean {
    if (holder === undefined) return this.#last.delete(name);
    const { presence, enrolledAt, keys } = holder;
    const state = `${presence} ${enrolledAt} ${keys?.primary} ${keys?.held.join()}`;
    if (this.#last.get(name) === state) return false;
    this.#last.set(name, state);
    return true;
  }
}
