import type { RequestCounter } from './request-groups.js';
import type { LoggedRequest } from './request-of-line.js';
import { SlotCounts, type SpooledSlot } from './slot-counts.js';

/** Length of a slot, milliseconds (proto: `TrafficSlot.at_ms`). */
const slotMs = 10_000;
/** Groups that may wait for a sample. With more, a sample is needed: it is saved as one piece. */
const mostGroups = 2000;

/**
 * Requests that aren't in a sample yet, by service and the ten seconds in which they were answered. Usually
 * those are the present ones and the ones before, but a log can also be read from its beginning.
 */
export class UnsentTraffic {
  readonly #services = new Map<string, Map<number, SlotCounts>>();

  /** Counts a request that was answered at `at`. Times in the future come from a clock that was wrong: it is `now`. */
  count(service: string, request: LoggedRequest, at: number, now: number, groups: RequestCounter): void {
    const start = Math.floor((at > now + slotMs ? now : at) / slotMs) * slotMs;
    let slots = this.#services.get(service);
    if (slots === undefined) {
      slots = new Map();
      this.#services.set(service, slots);
    }
    let slot = slots.get(start);
    if (slot === undefined) {
      slot = new SlotCounts();
      slots.set(start, slot);
    }
    groups.count(request, slot);
  }

  get isEmpty(): boolean {
    return this.#services.size === 0;
  }

  /** So much waits that the next sample shouldn't. */
  get isFull(): boolean {
    return this.#size > mostGroups;
  }

  get #size(): number {
    let size = 0;
    for (const slots of this.#services.values()) for (const slot of slots.values()) size += slot.size;
    return size;
  }

  /** Everything that waits, which is then forgotten. */
  take(): SpooledSlot[] {
    const taken = [...this.#services].flatMap(([service, slots]) =>
      Array.from(slots, ([start, slot]) => ({ v: service, t: start, c: slot.rows() })),
    );
    this.#services.clear();
    return taken;
  }

  /** Forgets the oldest requests until there is room again. */
  dropOldest(): void {
    const starts = [...this.#services.values()].flatMap((slots) => [...slots.keys()]).sort((a, b) => a - b);
    let excess = this.#size - mostGroups;
    for (const start of starts) {
      if (excess <= 0) return;
      for (const slots of this.#services.values()) {
        excess -= slots.get(start)?.size ?? 0;
        slots.delete(start);
      }
    }
  }
}
