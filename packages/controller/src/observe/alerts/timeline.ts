import type { EventView, Timestamp } from '@shoal/common';
import type { AlertCodes } from '../../records/feature/condition.js';
import { alertNotice } from './alert-notice.js';
import { type Alert, idOf, isActive } from './track-alerts.js';

/** An alert that began or ended. */
export interface AlertEvent extends Omit<EventView, 'id'> {
  readonly at: Timestamp;
  readonly kind: 'alert' | 'alert-resolved';
}

/** Where alerts are recorded. */
export interface AlertTimeline {
  add(event: AlertEvent): void;
}

function eventOf(alert: Alert, codes: AlertCodes): AlertEvent {
  const { text, parts, severity, actions, subject } = alertNotice(alert, codes);
  return {
    at: alert.endedAt ?? (alert.expiry === undefined ? alert.since : alert.seenAt),
    kind: isActive(alert) ? 'alert' : 'alert-resolved',
    severity: isActive(alert) ? severity : 'info',
    node: subject.kind === 'node' ? subject.name : null,
    service: subject.kind === 'service' ? subject.name : null,
    by: null,
    text: isActive(alert) ? text : `Resolved: ${text}`,
    ...(isActive(alert) && parts !== undefined ? { parts } : {}),
    link: actions[0]?.link ?? null,
  };
}

/** The timeline has events of its own about nodes, rollouts, under-attack mode, backups and licenses. */
const recordedElsewhere: readonly string[] = [
  'node-down',
  'node-unhealthy',
  'under-attack',
  'backup-failed',
  'license-expiring',
  'license-refused',
  'change-rejected',
  'node-failed',
  'revision-restored',
  'rollout-failed',
];

/** What happened between two states. Alerts that another one explains are left out. */
export function alertEvents(
  before: readonly Alert[],
  after: readonly Alert[],
  codes: AlertCodes,
): readonly AlertEvent[] {
  // Many notices come and go with everyday work, so only those that have lasted are recorded.
  const counts = (alert: Alert): boolean => alert.notice === undefined || alert.isDue;
  const wasActive = new Map(before.filter(counts).map((alert) => [idOf(alert), isActive(alert)]));
  const thresholds = new Map(before.map((alert) => [idOf(alert), alert.expiry?.days]));
  const isNew = (alert: Alert) =>
    isActive(alert) && (!wasActive.has(idOf(alert)) || thresholds.get(idOf(alert)) !== alert.expiry?.days);
  const isOver = (alert: Alert) => !isActive(alert) && wasActive.get(idOf(alert)) === true;
  return after
    .filter(counts)
    .filter(
      (alert) =>
        !alert.isConsequence && !recordedElsewhere.includes(alert.code) && (isNew(alert) || isOver(alert)),
    )
    .map((alert) => eventOf(alert, codes));
}
