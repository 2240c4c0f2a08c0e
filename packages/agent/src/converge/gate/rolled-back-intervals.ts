import { sumOfWindows, type TrafficWindow } from '@shoal/common';

/** A period, milliseconds since the epoch. */
export interface Interval {
  readonly from: number;
  readonly until: number;
}

/** How much regular traffic a change is compared with at most, milliseconds. */
const enoughMs = 60_000;
/** How long requests are kept, milliseconds. */
const keptMs = 300_000;
/** Longest delay between a request and its log line, milliseconds. */
const lateMs = 1000;

/**
 * Remembers when services ran a configuration that was rolled back. Traffic from these periods isn't typical,
 * so it is left out of comparisons. Kept in memory only, like the traffic.
 */
export class RolledBackIntervals {
  readonly #begun = new Map<string, number>();
  readonly #changed = new Map<string, number>();
  readonly #tried = new Map<string, readonly Interval[]>();

  /** An attempt starts to change the service; 0: it did so at an unknown earlier time. */
  begins(service: string, at: number): void {
    if (!this.#begun.has(service)) this.#begun.set(service, at);
  }

  /** The attempt of these services was rolled back. */
  failed(services: readonly string[], at: number): void {
    for (const [service, from] of this.#take(services)) this.#add(service, { from, until: at });
  }

  /**
   * The attempt succeeded. `isRollback`: it restored an earlier revision, so the previous configuration counts
   * as rolled back.
   */
  succeeded(services: readonly string[], at: number, isRollback: boolean): void {
    for (const [service, from] of this.#take(services)) {
      if (isRollback) this.#add(service, { from: this.#changed.get(service) ?? from, until: at });
      this.#changed.set(service, from);
    }
  }

  #take(services: readonly string[]): [string, number][] {
    const begun = [...this.#begun].filter(([service]) => services.includes(service));
    for (const [service] of begun) this.#begun.delete(service);
    return begun;
  }

  #add(service: string, interval: Interval): void {
    const known = this.#tried.get(service) ?? [];
    const kept = known.filter(({ until }) => interval.until - until < keptMs);
    this.#tried.set(service, [...kept, interval]);
  }

  /** The last minute of regular service, latest period first, in whole seconds except for `now`. */
  goodTime(service: string, now: number): readonly Interval[] {
    const good: Interval[] = [];
    let left = enoughMs;
    let until = now;
    const add = (from: number): void => {
      const since = Math.max(from, until - left, now - keptMs);
      if (since >= until) return;
      good.push({ from: since, until });
      left -= until - since;
    };
    for (const interval of (this.#tried.get(service) ?? []).toReversed()) {
      add(Math.ceil((interval.until + lateMs) / 1000) * 1000);
      until = Math.min(until, Math.floor(interval.from / 1000) * 1000);
    }
    add(0);
    return good;
  }
}

/** Joins the traffic of several periods; undefined if one is unknown or there is none. */
export function together(windows: readonly (TrafficWindow | undefined)[]): TrafficWindow | undefined {
  const known = windows.filter((window) => window !== undefined);
  return known.length === 0 || known.length < windows.length ? undefined : sumOfWindows(known, 'in turn');
}
