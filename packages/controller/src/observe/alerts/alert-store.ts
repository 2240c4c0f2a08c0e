import { type Logger, SerialQueue } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { NotifiedAlerts } from './delivery/next-message.js';
import { type Alert, idOf, isActive } from './track-alerts.js';

export const alertsKey = 'cluster/alerts';

/** What has to survive a restart, so that each alert is sent once, and followed by "resolved". */
export interface AlertState {
  readonly alerts: readonly Alert[];
  /** The last incidents whose alerts are forgotten, oldest first. Absent: none. */
  readonly past?: readonly Alert[];
  /** By the receivers' names. */
  readonly told: Readonly<Record<string, NotifiedAlerts>>;
}

/** Reads and writes the state. Alerts work without it, so failures are only logged. */
export class AlertStore {
  readonly #store: Store;
  readonly #logger: Logger;
  readonly #queue = new SerialQueue();
  #written = '';

  constructor(store: Store, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
  }

  /** `now`: ms since the epoch. Nothing was measured while the controller was stopped, so no alert ends. */
  async read(now: number): Promise<AlertState> {
    const stored = await getJson<AlertState>(this.#store, alertsKey);
    const { alerts = [], past = [], told = {} } = stored?.value ?? {};
    return {
      alerts: alerts.map((alert) => (isActive(alert) ? { ...alert, seenAt: now } : alert)),
      past,
      told,
    };
  }

  /** Writes the state if it has changed, except for figures in texts. */
  write(state: AlertState): void {
    const summary = JSON.stringify([
      state.alerts.map((alert) => [
        idOf(alert),
        alert.endedAt,
        alert.isDue,
        alert.revision,
        alert.expiry?.days,
        Math.round((alert.course?.peak.own ?? 0) * 10),
        Math.round((alert.course?.peak.visitors ?? 0) * 10),
        alert.course?.evidence?.newLines.length,
      ]),
      state.told,
    ]);
    if (summary === this.#written) return;
    this.#written = summary;
    void this.#queue.run(async () => {
      try {
        await this.#store.transact({ writes: [putJson(alertsKey, state)] });
      } catch (thrown) {
        this.#written = '';
        this.#logger.warn({ err: thrown }, 'alerts not stored');
      }
    });
  }

  /** Resolves when everything is written. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }
}
