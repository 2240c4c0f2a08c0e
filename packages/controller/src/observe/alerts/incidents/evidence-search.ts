import type { Logger } from '@shoal/common';
import type { Incident } from '../../../records/feature/condition.js';
import { type Alert, idOf, isActive } from '../track-alerts.js';
import type { Evidence } from './course.js';
import { isIncident } from './incident-view.js';

/** Log lines arrive late, so the search is repeated after this time, ms. */
const everyMs = 10_000;
/** The lines of its beginning tell most about an incident, so the search ends after this time, ms. */
const forMs = 60_000;

/** Looks for the evidence of new incidents in the background, one at a time, so that no alert waits for the logs. */
export class EvidenceSearch {
  readonly #find: (incident: Incident, since: number) => Promise<Evidence>;
  readonly #logger: Logger;
  readonly #searched = new Map<string, { readonly at: number; evidence?: Evidence }>();
  #running: Promise<void> | undefined;

  constructor(find: (incident: Incident, since: number) => Promise<Evidence>, logger: Logger) {
    this.#find = find;
    this.#logger = logger;
  }

  /** Adds what was found so far, and starts the next search. `now`: ms since the epoch. */
  update(alerts: readonly Alert[], now: number): readonly Alert[] {
    const open = alerts.filter(isIncident).filter(isActive);
    const ids = new Set(open.map(idOf));
    for (const id of this.#searched.keys()) if (!ids.has(id)) this.#searched.delete(id);
    const searchedAt = (alert: Alert) => this.#searched.get(idOf(alert))?.at;
    const next =
      open.find((alert) => !alert.course.evidence && searchedAt(alert) === undefined) ??
      open.find((alert) => now - alert.since <= forMs && now - (searchedAt(alert) ?? 0) >= everyMs);
    if (next !== undefined) this.#running ??= this.#search(idOf(next), next.course.last, next.since, now);
    return alerts.map((alert) => {
      const evidence = this.#searched.get(idOf(alert))?.evidence;
      return evidence && isIncident(alert) ? { ...alert, course: { ...alert.course, evidence } } : alert;
    });
  }

  /** Resolves when no search is running. */
  async idle(): Promise<void> {
    await this.#running;
  }

  #search(id: string, incident: Incident, since: number, at: number): Promise<void> {
    const entry = { ...this.#searched.get(id), at };
    this.#searched.set(id, entry);
    return this.#find(incident, since)
      .then((evidence) => {
        entry.evidence = evidence;
      })
      .catch((thrown: unknown) => this.#logger.warn({ err: thrown }, 'evidence of an incident not read'))
      .finally(() => {
        this.#running = undefined;
      });
  }
}
