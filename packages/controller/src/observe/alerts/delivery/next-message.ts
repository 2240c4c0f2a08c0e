import { isCriticalExpiry } from '../alert-notice.js';
import { type Alert, idOf, isActive } from '../track-alerts.js';

/** What a receiver was told about an alert. */
export interface NotifiedState {
  /** When it was last sent, ms since the epoch. */
  readonly at: number;
  readonly isResolved: boolean;
  /** The threshold that an expiring certificate or license had reached. */
  readonly days?: number;
}

/** What a receiver was told, by the alerts' identities. */
export type NotifiedAlerts = Readonly<Record<string, NotifiedState>>;

/** Alerts for one message. */
export interface Message {
  readonly active: readonly Alert[];
  readonly resolved: readonly Alert[];
}

/** Alerts that are due this soon are added to a message that is due now, ms. */
const togetherMs = 10_000;

interface Limits {
  readonly now: number;
  readonly afterMs: number;
  readonly repeatMs: number;
  /** Also repeat early warnings about an expiry, which last for weeks. Default: once for each threshold. */
  readonly repeatsAll?: boolean;
}

/** Undefined if there is nothing to send. */
export function nextMessage(
  alerts: readonly Alert[],
  told: NotifiedAlerts,
  { now, afterMs, repeatMs, repeatsAll = false }: Limits,
): Message | undefined {
  const active = alerts.filter((alert) => isActive(alert) && !alert.isConsequence);
  const isUntold = (alert: Alert) => told[idOf(alert)] === undefined;
  const due = active.filter((alert) => {
    const before = told[idOf(alert)];
    const days = alert.expiry?.days;
    if (before === undefined || before.days !== days) return alert.isDue;
    const isRepeated = repeatsAll || days === undefined || isCriticalExpiry(alert);
    return alert.isDue && isRepeated && now - before.at >= repeatMs;
  });
  const resolved = alerts.filter((alert) => {
    if (isActive(alert)) return false;
    const before = told[idOf(alert)];
    // Without a first message, the receiver was offline for the whole alert.
    return before === undefined ? alert.isDue && !alert.isConsequence : !before.isResolved;
  });
  if (due.length + resolved.length === 0) return undefined;
  const soon = active.filter(
    (alert) => !alert.isDue && isUntold(alert) && alert.since + afterMs - now <= togetherMs,
  );
  return { active: [...due, ...(due.length === 0 ? [] : soon)], resolved };
}

/** What the receiver knows after a message. Alerts that no longer exist are forgotten. */
export function notifiedAfter(
  told: NotifiedAlerts,
  { active, resolved }: Message,
  alerts: readonly Alert[],
  now: number,
): NotifiedAlerts {
  const known = new Set(alerts.map(idOf));
  return Object.fromEntries([
    ...Object.entries(told).filter(([id]) => known.has(id)),
    ...active.map((alert) => [
      idOf(alert),
      { at: now, isResolved: false, ...(alert.expiry && { days: alert.expiry.days }) },
    ]),
    ...resolved.map((alert) => [idOf(alert), { at: now, isResolved: true }]),
  ]);
}
