import { type ChangeRequest, subjectOf } from './request-events.js';

/** The event that a request causes is found within this time, ms. */
const keptMs = 600_000;
/** How many requests are kept, the newest ones. */
const mostKept = 1000;

/** Remembers who requested recent changes, to name them in the events that follow. */
export class Requesters {
  readonly #bySubject = new Map<string, { readonly by: string; readonly at: number }>();

  note(request: ChangeRequest, now: number): void {
    const subject = subjectOf(request);
    if (subject === undefined) return;
    this.#bySubject.delete(subject);
    this.#bySubject.set(subject, { by: request.actor.name, at: now });
    const [oldest] = this.#bySubject.keys();
    if (this.#bySubject.size > mostKept && oldest !== undefined) this.#bySubject.delete(oldest);
  }

  /** Who last requested a change of the subject; null: nobody recently. */
  of(subject: string, now: number): string | null {
    const request = this.#bySubject.get(subject);
    return request === undefined || Math.abs(now - request.at) > keptMs ? null : request.by;
  }
}
