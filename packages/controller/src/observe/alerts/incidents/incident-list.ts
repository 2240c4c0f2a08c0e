import type { IncidentView } from '@shoal/common';
import type { ResolvedScope } from '../../../base/callers/resolved-scope.js';
import { hasSettled } from '../timeline.js';
import { type Alert, idOf, isActive, isCurrent } from '../track-alerts.js';
import { incidentView, isIncident, isWithin } from './incident-view.js';

const mostEnded = 100;

/** Adds the incidents whose alerts a check has forgotten. */
export function nextPast(
  past: readonly Alert[],
  before: readonly Alert[],
  after: readonly Alert[],
): readonly Alert[] {
  const kept = new Set(after.filter(isIncident).map(idOf));
  const forgotten = before.filter(
    (alert) => isIncident(alert) && hasSettled(alert) && !kept.has(idOf(alert)),
  );
  return [...past, ...forgotten].slice(-mostEnded);
}

/** The answer of `alert.list-incidents`. `checkedAt`: the time of the last check. */
export function incidentList(
  alerts: readonly Alert[],
  checkedAt: number,
  scope?: ResolvedScope,
): IncidentView[] {
  const lasts = (alert: Alert) => isActive(alert) && isCurrent(alert, checkedAt) && !alert.isConsequence;
  const shown = alerts
    .filter(isIncident)
    .filter((alert) => isWithin(alert, scope))
    .sort((a, b) => b.since - a.since);
  const ended = shown.filter((alert) => !lasts(alert) && hasSettled(alert)).slice(0, mostEnded);
  return [
    ...shown.filter(lasts).map((alert) => incidentView(alert, false, scope)),
    ...ended.map((alert) => incidentView(alert, true, scope)),
  ];
}
