import {
  createNotice,
  lengthOfTime,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  seeAction,
  utcTime,
} from '@shoal/common';
import type { AlertCodes } from '../../records/feature/condition.js';
import { incidentNotice, isIncident } from './incidents/incident-view.js';
import type { Alert } from './track-alerts.js';

/** The alert as receivers get it. `isBrief`: see `incidentNotice`. */
export function sentNotice(alert: Alert, codes: AlertCodes, isBrief = false): Notice {
  return isIncident(alert) ? incidentNotice(alert, causeOf(alert), isBrief) : alertNotice(alert, codes);
}

/** What was measured, as the status shows it. */
export function alertNotice(alert: Alert, codes: AlertCodes): Notice {
  const { code, subject, text, since, expiry, notice } = alert;
  if (notice !== undefined) return notice;
  if (expiry !== undefined) return expiryNotice(alert, expiry);
  const more = causeOf(alert);
  return createNotice({
    // `npm run gen:check` verifies this for the features' `alertCodes`.
    code: code as NoticeCode,
    severity: codes[code] ?? 'warning',
    subject: { kind: subject.kind, name: subject.name },
    text: `${text}, since ${utcTime(since)}${more === '' ? '' : `. ${more}`}`,
    parts: { what: text, more },
    at: since,
    actions: actionsOf(alert),
  });
}

function causeOf({ switchover, release, revision, since, details = '' }: Alert): string {
  if (switchover !== undefined) return `Likely cause: ${switchover}`;
  if (release !== undefined)
    return `Likely cause: revision ${release.revision} of ${release.service}, which broke its caller ${release.caller}`;
  if (revision === null) return details;
  if (revision.at > since) return `It began again after revision ${revision.revision} was rolled out there`;
  return `Revision ${revision.revision} was rolled out there ${lengthOfTime(since - revision.at)} before`;
}

/** Whether a certificate that is in use has a day left at most, or a license has expired. */
export function isCriticalExpiry({ expiry, notice, usedBy = [] }: Alert): boolean {
  if (notice !== undefined) return notice.severity === 'critical';
  return expiry !== undefined && expiry.days <= 1 && usedBy.length > 0;
}

function expiryNotice(alert: Alert, { at, days, isImported }: NonNullable<Alert['expiry']>): Notice {
  const { subject, text } = alert;
  const add: NoticeAction = {
    code: 'certificate-add',
    text: 'Add its new files',
    command: `shoal certificate add ${subject.name} FILE...`,
    link: `/certificates/${subject.name}`,
  };
  return createNotice({
    code: days === 0 ? 'certificate-expired' : 'certificate-expiring',
    severity: isCriticalExpiry(alert) ? 'critical' : 'warning',
    subject,
    text,
    at,
    actions: isImported ? [add] : actionsOf(alert),
  });
}

function actionsOf({
  code,
  subject,
  nodes,
  revision: recent,
  release,
  switchover,
  undo,
  undoCommand,
}: Alert): readonly NoticeAction[] {
  const { kind, name } = subject;
  if (undo !== undefined) {
    const command = undoCommand ?? `shoal revision restore ${undo}`;
    return [{ code: 'revision-restore', text: 'Undo the change', command, link: `/revisions/${undo}` }];
  }
  if (kind === 'certificate') return [seeAction(`shoal certificate show ${name}`, `/certificates/${name}`)];
  if (kind === 'signing-key') return [seeAction(`shoal key show ${name}`, '/signing-keys')];
  if (kind === 'git') return [seeAction('shoal git status', '/git')];
  if (kind === 'protection') return [seeAction('shoal under-attack', '/protection')];
  if (code === 'instances-missing') return [seeAction(`shoal service show ${name}`, `/services/${name}`)];
  if (code.startsWith('task-')) return [seeAction(`shoal task runs ${name}`, `/services/${name}`)];
  if (code === 'instances-waiting') return [seeAction('shoal rollout show', '/rollouts')];
  if (code === 'access-log-silent') return [seeAction(`shoal service show ${name}`, `/services/${name}`)];
  const [node] = nodes;
  const on = nodes.length === 1 && node !== undefined ? ` --node ${node}` : '';
  const see =
    kind === 'node'
      ? seeAction(`shoal node show ${name}`, `/nodes/${name}`)
      : seeAction(`shoal logs --service ${name}${on}`, `/services/${name}`);
  const revision = release ?? recent;
  if (revision === null || revision.from === 0 || switchover !== undefined) return [see];
  const change: NoticeAction = {
    code: 'revision-diff',
    text: 'See the change',
    command: `shoal revision diff ${revision.from} ${revision.revision}`,
    link: `/revisions/${revision.revision}`,
  };
  return [see, change];
}
