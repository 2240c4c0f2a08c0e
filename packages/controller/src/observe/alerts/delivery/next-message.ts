import { isCriticalExpiry } from '../alert-notice.js';
import { type Alert, idOf, isActive } from '../track-alerts.js';

/** What a receiver was told about an alert. */
export interface NotifiedState {
  /** When it was last sent, ms since the epoch. */
  readonly at: number;
  readonly isResolved: boolean;
  /** The threshold that an expiring certificate or license had reached. */
  readonly days?: number;
  /** It was a standing warning then, so it is news if it becomes worse. */
  readonly isStanding?: boolean;
  /** It was an incident in which no request failed, so it is news if they do. */
  readonly isHarmless?: boolean;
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

const dayMs = 86_400_000;

/**
 * A warning of the status, such as a missing backup, can last for weeks and is no emergency. The notice of a failed
 * rollout stays until the next change, even if the rollback has ended all harm.
 */
function isStanding({ notice }: Alert): boolean {
  return notice?.severity === 'warning' || notice?.subject.kind === 'rollout';
}

function isSent({ isConsequence, isSilenced }: Alert): boolean {
  return !isConsequence && !isSilenced;
}

interface Limits {
  readonly now: number;
  readonly afterMs: number;
  readonly repeatMs: number;
  /** Repeat all alerts alike. Default: standing warnings once a day, and those of an expiry once for each threshold. */
  readonly repeatsAll?: boolean;
}

/** Undefined if there is nothing to send. */
export function nextMessage(
  alerts: readonly Alert[],
  told: NotifiedAlerts,
  { now, afterMs, repeatMs, repeatsAll = false }: Limits,
): Message | undefined {
  const active = alerts.filter((alert) => isActive(alert) && isSent(alert));
  const isUntold = (alert: Alert) => told[idOf(alert)] === undefined;
  const due = active.filter((alert) => {
    const before = told[idOf(alert)];
    const days = alert.expiry?.days;
    if (before === undefined || before.days !== days) return alert.isDue;
    if (before.isStanding && !isStanding(alert)) return true;
    if (before.isHarmless && alert.incident?.isHarmful) return true;
    const pauseMs = isStanding(alert) && !repeatsAll ? Math.max(repeatMs, dayMs) : repeatMs;
    const isRepeated = repeatsAll || days === undefined || isCriticalExpiry(alert);
    return alert.isDue && isRepeated && now - before.at >= pauseMs;
  });
  const resolved = alerts.filter((alert) => {
    if (isActive(alert)) return false;
    const before = told[idOf(alert)];
    // Without a first message, the receiver was offline for the whole alert.
    return before === undefined ? alert.isDue && isSent(alert) : !before.isResolved;
  });
  if (due.length + resolved.length === 0) return undefined;
  // An alert stays active for a minute after its condition, and then never becomes due.
  const checkedAt = Math.max(...due.map(({ seenAt }) => seenAt));
  const soon = active.filter(
    (alert) =>
      !alert.isDue &&
      isUntold(alert) &&
      alert.seenAt >= checkedAt &&
      alert.since + afterMs - now <= togetherMs,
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
      {
        at: now,
        isResolved: false,
        ...(alert.expiry && { days: alert.expiry.days }),
        ...(isStanding(alert) && { isStanding: true }),
        ...(alert.incident?.isHarmful === false && { isHarmless: true }),
      },
    ]),
    ...resolved.map((alert) => [idOf(alert), { at: now, isResolved: true }]),
  ]);
}
