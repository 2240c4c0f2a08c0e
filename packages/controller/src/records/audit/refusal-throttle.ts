import type { StoredEntry } from './entries.js';

/** How many refusals get their own entry. Strangers can't use up the share of callers with a credential. */
const limits = {
  stranger: { alikePerMinute: 10, perHour: 2000 },
  known: { alikePerMinute: 100, perHour: 20_000 },
};
/** How many different counts are kept for each kind of caller. All further refusals share one. */
const mostCounts = 50;

/** Counts by key, within the current period of the clock. */
class Tally {
  readonly #periodMs: number;
  readonly #counts = new Map<string, number>();
  #period = 0;

  constructor(periodMs: number) {
    this.#periodMs = periodMs;
  }

  of(key: string, at: number): number {
    const period = Math.floor(at / this.#periodMs);
    if (period !== this.#period) this.#counts.clear();
    this.#period = period;
    return this.#counts.get(key) ?? 0;
  }

  add(key: string, at: number): void {
    this.#counts.set(key, this.of(key, at) + 1);
  }
}

const callerOf = ({ credential }: StoredEntry): keyof typeof limits =>
  credential === undefined ? 'stranger' : 'known';
const likenessOf = ({ actor, address, operation, door, credential }: StoredEntry): string =>
  JSON.stringify([actor, address, operation, door, credential?.id]);

/** Decides which refusals get their own entry, and condenses the others into counts. Its memory is bounded. */
export class RefusalThrottle {
  readonly #alike = new Tally(60_000);
  readonly #all = new Tally(3_600_000);
  readonly #counts = { stranger: new Map<string, StoredEntry>(), known: new Map<string, StoredEntry>() };

  /** Whether this refusal gets its own entry. */
  admit(entry: StoredEntry): boolean {
    const [caller, likeness, { at }] = [callerOf(entry), likenessOf(entry), entry];
    const { alikePerMinute, perHour } = limits[caller];
    if (this.#all.of(caller, at) >= perHour || this.#alike.of(likeness, at) >= alikePerMinute) return false;
    this.#all.add(caller, at);
    this.#alike.add(likeness, at);
    return true;
  }

  /** Counts a refusal, or a count, that wasn't written. */
  count(entry: StoredEntry): void {
    const counts = this.#counts[callerOf(entry)];
    const { id, at, result } = entry;
    const outcome = 'resource_exhausted: Too many different refusals to list';
    const kept =
      counts.size < mostCounts || counts.has(likenessOf(entry))
        ? entry
        : { id, at, actor: '', door: 'controller', operation: 'audit.flood', input: null, outcome, result };
    const key = likenessOf(kept);
    counts.set(key, { ...kept, count: (counts.get(key)?.count ?? 0) + (entry.count ?? 1) });
  }

  /** Returns the counts and forgets them. Each has the details of its last refusal. */
  take(): StoredEntry[] {
    return Object.values(this.#counts).flatMap((counts) => {
      const taken = [...counts.values()];
      counts.clear();
      return taken;
    });
  }
}
