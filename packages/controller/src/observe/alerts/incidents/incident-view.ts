import {
  createNotice,
  type IncidentView,
  inScope,
  lengthOfTime,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  plainText,
  scopeListHas,
  sha256,
  utcTime,
} from '@shoal/common';
import type { ResolvedScope } from '../../../base/callers/resolved-scope.js';
import type { Incident } from '../../../records/feature/condition.js';
import { type Alert, idOf, isActive } from '../track-alerts.js';
import { type Course, peakText } from './course.js';
import { maskedLine } from './new-lines.js';

/** The alert about an incident. */
export type IncidentAlert = Alert & { readonly course: Course };

export function isIncident(alert: Alert): alert is IncidentAlert {
  return alert.course !== undefined;
}

function shortId(alert: Alert): string {
  return sha256(idOf(alert)).slice(0, 8);
}

/** A suspect change is a better lead than a restart, but not than a full disk. */
function actionsOf({ service, actions }: Incident, { evidence }: Course): readonly NoticeAction[] {
  const undo = evidence?.undo;
  if (undo === undefined || actions.some(({ code }) => code === 'revision-restore')) return actions;
  const command = `shoal revision restore ${undo} --service ${service}`;
  const restore = { code: 'revision-restore', text: 'Undo the change', command, link: `/revisions/${undo}` };
  const isBetter = ({ code }: NoticeAction) => code === 'free-space' || code === 'admit';
  return [...actions.filter(isBetter), restore, ...actions.filter((one) => !isBetter(one))];
}

function evidenceSentences({ since, course: { evidence } }: IncidentAlert, lead: string): string[] {
  const [change] = evidence?.changes ?? [];
  const [logged] = evidence?.newLines ?? [];
  return [
    lead || (change ? `${lengthOfTime(since - change.at)} before: ${change.text}` : ''),
    logged ? `New in its log: ${plainText(maskedLine(logged.line), 160)}` : '',
  ];
}

/**
 * An incident for receivers. `lead`: a sentence about its likely origin; may be empty. `isBrief`: only what the owner of
 * its service may read.
 */
export function incidentNotice(alert: IncidentAlert, lead: string, isBrief = false): Notice {
  const { code, subject, since, course } = alert;
  const incident = isActive(alert) ? course.last : course.worst;
  const { what, reason, visitors } = incident;
  const sentences = () => {
    if (!isActive(alert)) return [peakText(isBrief ? { ...course.peak, visitors: 0 } : course.peak)];
    // After a failover, the harm can be over before the first message.
    const harm = visitors || peakText({ ...course.peak, own: 0 });
    return isBrief ? [reason] : [harm, reason, ...evidenceSentences(alert, lead)];
  };
  const more = sentences().filter(Boolean).join('. ');
  const id = shortId(alert);
  const details = {
    code: 'incident',
    text: 'Details',
    command: `shoal incident show ${id}`,
    link: `/incidents/${id}`,
  };
  return createNotice({
    code: code as NoticeCode,
    // It identifies the alert in Alertmanager, so its end must have the severity that was sent last.
    severity: course.last.severity,
    subject,
    text: `${what}, since ${utcTime(since)}${more && `. ${more}`}`,
    parts: { what, more },
    at: since,
    actions: [details, ...actionsOf(incident, course)],
  });
}

/** Whether the place where it begins is in the scope. */
export function isWithin({ course: { last } }: IncidentAlert, scope: ResolvedScope | undefined): boolean {
  const { service, nodes } = last;
  if (scope === undefined) return true;
  if (service === null) return nodes.every((node) => scope.has(node));
  return nodes.length === 0
    ? inScope(scope.scope, { service })
    : nodes.every((node) => scope.has(node, service));
}

/** An incident as operations return it. */
export function incidentView(alert: IncidentAlert, hasEnded: boolean, scope?: ResolvedScope): IncidentView {
  const { since, seenAt, course, isSilenced = false } = alert;
  const incident = hasEnded ? course.worst : course.last;
  const { severity, what, reason, service, nodes, services, visitors, consequences } = incident;
  const hasEffects =
    scope?.scope.sites === undefined && services.every((one) => scopeListHas(scope?.scope.services, one));
  return {
    id: shortId(alert),
    severity,
    cause: what,
    reason,
    service,
    nodes,
    ...(hasEffects && { visitors }),
    peak: peakText(hasEffects ? course.peak : { ...course.peak, visitors: 0 }),
    startedAt: since,
    endedAt: hasEnded ? seenAt : null,
    isSilenced,
    // That of a node can name any service on it.
    consequences: scope === undefined ? consequences : [],
    changes: course.evidence?.changes ?? [],
    newLines: course.evidence?.newLines ?? [],
    actions: hasEnded ? incident.actions.filter(({ code }) => code === 'logs') : actionsOf(incident, course),
  };
}
