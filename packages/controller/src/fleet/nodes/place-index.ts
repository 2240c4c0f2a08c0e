import type { NodeRecord } from '../../records/cluster/node-record.js';
import type { NodePlace } from '../../records/manifests/manifests.js';

/** The part of each node's record that decides what it runs, kept sorted, because it is read far more often than changed. */
export class PlaceIndex {
  readonly #byName = new Map<string, NodePlace>();
  #sorted: readonly NodePlace[];

  constructor(records: readonly NodeRecord[] = []) {
    this.#sorted = records.map(placeOf).sort((a, b) => (a.name < b.name ? -1 : 1));
    for (const place of this.#sorted) this.#byName.set(place.name, place);
  }

  /** Sorted by name. Later changes don't affect the returned list. */
  get all(): readonly NodePlace[] {
    return this.#sorted;
  }

  get(name: string): NodePlace | undefined {
    return this.#byName.get(name);
  }

  /** Adds or replaces a node. */
  set(record: NodeRecord): void {
    const place = placeOf(record);
    const replaced = this.#byName.has(place.name) ? 1 : 0;
    this.#sorted = this.#sorted.toSpliced(this.#indexOf(place.name), replaced, place);
    this.#byName.set(place.name, place);
  }

  delete(name: string): void {
    if (this.#byName.delete(name)) this.#sorted = this.#sorted.toSpliced(this.#indexOf(name), 1);
  }

  /** Where this name is, or belongs. */
  #indexOf(name: string): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#sorted[middle]?.name ?? '') < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** What a node's manifest depends on. */
export function placeOf({ name, site, labels, ephemeral, formerNames, inherits }: NodeRecord): NodePlace {
  return {
    name,
    site,
    ...(labels && { labels }),
    ...(ephemeral && { isEphemeral: true }),
    ...(formerNames && { formerNames }),
    ...(inherits && { inherits }),
  };
}
