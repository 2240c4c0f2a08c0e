import { type EventKind, getOrAdd } from '@shoal/common';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import type { EventDraft, Finding } from './event-draft.js';

/** How many events of a kind are stored separately in 10 minutes. */
const mostOfKind = 30;
const windowMs = 600_000;
/** Beyond that, they are collected for this time, ms. */
const collectMs = 60_000;
/** How many waiting events of a kind are kept. Of the others, only their number is. */
const mostWaiting = 100;

/** Events from other parts of the controller that wait to be stored. A flood of one kind is held back. */
export class Inbox {
  readonly #waiting = new Map<EventKind, EventDraft[]>();
  readonly #limiter = new RateLimiter(mostOfKind, windowMs);
  readonly #takenAt = new Map<EventKind, number>();

  add(draft: EventDraft): void {
    const waiting = getOrAdd(this.#waiting, draft.kind, () => []);
    const last = waiting.at(-1);
    if (last === undefined || waiting.length < mostWaiting) waiting.push(draft);
    else waiting[waiting.length - 1] = { ...last, times: (last.times ?? 1) + (draft.times ?? 1) };
  }

  /** The events to store now. `isLast`: nothing is held back, because the controller stops. */
  look(now: number, isLast: boolean): Finding {
    const due = [...this.#waiting]
      .filter(([kind, drafts]) => drafts.length > 0 && (isLast || this.#isDue(kind, now)))
      .map(([kind, drafts]) => [kind, drafts.length] as const);
    return {
      drafts: due.flatMap(([kind]) => this.#waiting.get(kind) ?? []),
      writes: [],
      stored: () => {
        for (const [kind, count] of due) this.#taken(kind, count, now);
      },
    };
  }

  #isDue(kind: EventKind, now: number): boolean {
    return (
      this.#limiter.waitMs(kind, now) === 0 || Math.abs(now - (this.#takenAt.get(kind) ?? 0)) >= collectMs
    );
  }

  /** Others may have been added in the meantime. */
  #taken(kind: EventKind, count: number, now: number): void {
    this.#waiting.get(kind)?.splice(0, count);
    this.#takenAt.set(kind, now);
    for (let index = 0; index < count; index += 1) this.#limiter.count(kind, now);
  }
}
