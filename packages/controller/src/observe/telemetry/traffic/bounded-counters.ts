/** The label of everything that has no place of its own. No node, service or backend can have this name. */
export const otherLabel = '_other';

/** Counters that have the same labels. */
export interface CounterGroup {
  readonly labels: readonly string[];
  readonly counts: readonly number[];
}

interface Group extends CounterGroup {
  readonly counts: number[];
  /** How many labels were replaced when it was created. */
  readonly level: number;
  usedAt: number;
}

/**
 * Groups of counters by their labels, limited in number. If there is no place for a group, its first label is replaced
 * by `otherLabel`, then also the second, and so on. So nothing is lost from a sum, and no counter ever decreases.
 */
export class BoundedCounters {
  readonly #groups = new Map<string, Group>();
  readonly #free: number[];
  readonly #width: number;

  /**
   * @param limits - one for each label: most groups with no replaced label, with one, with two...
   * @param width - counters in each group
   */
  constructor(limits: readonly number[], width: number) {
    this.#free = [...limits];
    this.#width = width;
  }

  /** The counters to add to. `now`: ms. */
  countsOf(wanted: readonly string[], now: number): number[] {
    const labels = [...wanted];
    for (let level = 0; ; level += 1) {
      const key = labels.join('\n');
      const group = this.#groups.get(key) ?? this.#create(key, labels, level);
      if (group !== undefined) {
        group.usedAt = now;
        return group.counts;
      }
      labels[level] = otherLabel;
    }
  }

  #create(key: string, labels: readonly string[], level: number): Group | undefined {
    // The last level has only one group, so it needs no limit.
    const free = this.#free[level] ?? Number.POSITIVE_INFINITY;
    if (free === 0) return undefined;
    this.#free[level] = free - 1;
    const group = { labels, level, usedAt: 0, counts: new Array<number>(this.#width).fill(0) };
    this.#groups.set(key, group);
    return group;
  }

  /** Deletes the groups that `isKept` rejects, and returns the others. */
  keep(isKept: (labels: readonly string[], usedAt: number) => boolean): CounterGroup[] {
    for (const [key, { labels, level, usedAt }] of this.#groups) {
      if (isKept(labels, usedAt)) continue;
      this.#groups.delete(key);
      this.#free[level] = (this.#free[level] ?? 0) + 1;
    }
    return [...this.#groups.values()];
  }
}
