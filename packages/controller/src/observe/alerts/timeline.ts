import { type EventView, lengthOfTime, type Timestamp } from '@shoal/common';
import type { AlertCodes } from '../../records/feature/condition.js';
import { sentNotice } from './alert-notice.js';
import { symptomCodes } from './incidents/with-incidents.js';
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
  const { text, parts, severity, actions, subject } = sentNotice(alert, codes, true);
  const [only = null, other] = alert.course?.last.nodes ?? [];
  const ending = [parts?.what ?? text, alert.course && parts?.more].filter(Boolean).join('. ');
  return {
    at: alert.endedAt ?? (alert.expiry === undefined ? alert.since : alert.seenAt),
    kind: isActive(alert) ? 'alert' : 'alert-resolved',
    severity: isActive(alert) ? severity : 'info',
    node: subject.kind === 'node' ? subject.name : other === undefined ? only : null,
    service: subject.kind === 'service' ? subject.name : null,
    by: null,
    text: isActive(alert) ? text : `Resolved after ${lengthOfTime(alert.seenAt - alert.since)}: ${ending}`,
    ...(isActive(alert) && parts !== undefined ? { parts } : {}),
    link: actions[0]?.link ?? null,
  };
}

/** The first symptom of a fault may come this long before its cause is known, ms. */
const settleMs = 10_000;

/** Whether it has lasted long enough to be remembered. Many notices come and go with everyday work. */
export function hasSettled({ isDue, code, notice, course, since, seenAt }: Alert): boolean {
  if (course || symptomCodes.includes(code)) return isDue || seenAt - since >= settleMs;
  return isDue || notice === undefined;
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
  const counts = (alert: Alert): boolean => hasSettled(alert) && (!alert.isConsequence || !!alert.course);
  const wasActive = new Map(before.filter(counts).map((alert) => [idOf(alert), isActive(alert)]));
  const thresholds = new Map(before.map((alert) => [idOf(alert), alert.expiry?.days]));
  const isNew = (alert: Alert) =>
    isActive(alert) && (!wasActive.has(idOf(alert)) || thresholds.get(idOf(alert)) !== alert.expiry?.days);
  const isOver = (alert: Alert) => !isActive(alert) && wasActive.get(idOf(alert)) === true;
  return after
    .filter(counts)
    .filter((alert) => !recordedElsewhere.includes(alert.code) && (isNew(alert) || isOver(alert)))
    .map((alert) => eventOf(alert, codes));
}
