import {
  type ClockDoubt,
  createNotice,
  describeClockDoubt,
  installLicense,
  type LicenseProblemView,
  type LicenseWarningView,
  lengthOfTime,
  type Notice,
  type NoticeDraft,
  noticeText,
  utcTime,
} from '@shoal/common';
import { type EffectiveLicense, installedSource, nameOf } from './effective-license.js';

export interface LicenseSituation {
  readonly effective: EffectiveLicense;
  /** Trusted time, ms since the epoch. */
  readonly now: number;
  readonly doubt: ClockDoubt | null;
  readonly nodes: number;
  /** Those that count against the limit. */
  readonly sites: number;
  /** Nodes whose configured site has no room in the license, and why. */
  readonly refusedMoves: readonly { readonly node: string; readonly why: string }[];
}

type Severity = LicenseWarningView['severity'];
type Draft = Omit<NoticeDraft, 'subject' | 'severity'> & Partial<Pick<Notice, 'subject'>>;

const dayMs = 86_400_000;

/** Everything about the license that needs attention, the most urgent first. */
export function licenseWarnings(situation: LicenseSituation): readonly LicenseWarningView[] {
  const { effective, doubt, refusedMoves } = situation;
  const { state, problems } = effective;
  const refused = problems
    // The expiry of the license in force has its own warning.
    .filter(
      ({ reason, licenseId }) =>
        reason !== 'superseded' && !(reason === 'expired' && licenseId === effective.license?.id),
    )
    .map(refusedNotice);
  const others: Draft[] = [
    ...(doubt === null ? [] : [clockNotice(doubt)]),
    ...overLimits(situation),
    ...refusedMoves.map(
      ({ node, why }): Draft => ({
        code: 'license-site-refused',
        subject: { kind: 'node', name: node },
        text: why,
      }),
    ),
  ];
  const warnings = (drafts: readonly Draft[], severity: Severity): LicenseWarningView[] =>
    drafts.map((draft) => warningOf(draft, severity, effective));
  return [
    ...warnings(endNotices(situation), state === 'grace' || state === 'expired' ? 'critical' : 'warning'),
    ...warnings(refused, state === 'refused' ? 'critical' : 'warning'),
    ...warnings(others, 'warning'),
  ];
}

/**
 * The last warning day that was reached, so that each is logged once; undefined: none yet, or the license has
 * expired.
 */
export function reachedWarnDay({ license, status }: EffectiveLicense, now: number): number | undefined {
  if (license === null || status === null || status.state !== 'expiring') return undefined;
  return license.warnDays.filter((days) => status.expiresAt - now <= days * dayMs).at(-1);
}

function warningOf(draft: Draft, severity: Severity, { license }: EffectiveLicense): LicenseWarningView {
  const subject = { kind: 'license', name: license?.id ?? '' } as const;
  const notice = createNotice({ subject, ...draft });
  return { ...notice, severity, message: noticeText(notice) };
}

function endNotices({ effective, now }: LicenseSituation): Draft[] {
  const { license, status, state, next, gap, coveredUntil } = effective;
  const [successor] = next;
  const actions = successor === undefined ? [installLicense()] : [];
  const then =
    successor === undefined
      ? ''
      : `. ${successor.licenseId} takes effect at ${utcTime(successor.countsFrom)}`;
  if (license === null || status === null) {
    return state === 'none' && successor !== undefined
      ? [
          {
            code: 'license-not-begun',
            subject: { kind: 'license', name: successor.licenseId },
            text: `No license is in force yet, so the limits of the free tier apply${then}`,
            at: successor.countsFrom,
          },
        ]
      : [];
  }
  const { expiresAt, graceEndsAt } = status;
  if (state === 'expired') {
    const grace = graceEndsAt > expiresAt ? `, and its grace period at ${utcTime(graceEndsAt)}` : '';
    return [
      {
        code: 'license-expired',
        text: `The license ${license.id} expired at ${utcTime(expiresAt)}${grace}. Services keep running within the limits of the free tier${then}`,
        at: expiresAt,
        actions,
      },
    ];
  }
  const drafts: Draft[] = [];
  // Otherwise another license follows immediately.
  const isLast = coveredUntil === expiresAt;
  if (isLast && state === 'expiring')
    drafts.push({
      code: 'license-expiring',
      text: `The license ${license.id} expires in ${lengthOfTime(expiresAt - now)}, at ${utcTime(expiresAt)}`,
      at: expiresAt,
      actions: [installLicense()],
    });
  if (isLast && state === 'grace')
    drafts.push({
      code: 'license-grace',
      text: `The license ${license.id} expired at ${utcTime(expiresAt)}. Its grace period lasts ${lengthOfTime(graceEndsAt - now)} more; after that, the limits of the free tier apply`,
      at: expiresAt,
      actions: [installLicense()],
    });
  if (gap !== null)
    drafts.push({
      code: 'license-gap',
      text: `No license is in force from ${utcTime(gap.from)} to ${utcTime(gap.until)}. The limits of the free tier apply then`,
      at: gap.from,
      actions: [installLicense('Install a license for that time')],
    });
  return drafts;
}

function refusedNotice({
  source,
  licenseId,
  known,
  reason,
  message,
  advice,
  actions,
}: LicenseProblemView): Draft {
  const about = known === null ? '' : ` (${known.tier}, ${known.customer})`;
  const name = licenseId === null ? 'The license' : `The license ${licenseId}${about}`;
  const from =
    reason === 'unreadable' ? ' in controller.yaml' : source === installedSource ? '' : ` in ${source}`;
  return {
    code: 'license-refused',
    subject: { kind: 'license', name: licenseId ?? source },
    text: `${name}${from} is not in use: ${message}${advice === '' ? '' : `. ${advice}`}`,
    actions,
  };
}

function clockNotice(doubt: ClockDoubt): Draft {
  return {
    code: 'license-clock-wrong',
    subject: { kind: 'controller', name: '' },
    text: `On the controller's host ${describeClockDoubt(doubt)}`,
  };
}

/** More is in use than the license allows: it keeps running, but nothing can be added. */
function overLimits({ effective, nodes, sites }: LicenseSituation): Draft[] {
  const { limits } = effective;
  const name = nameOf(effective);
  const drafts: Draft[] = [];
  if (limits.nodes !== null && nodes > limits.nodes)
    drafts.push({
      code: 'license-nodes-exceeded',
      text: `${nodes} nodes are enrolled, but ${name} allows ${limits.nodes}. They keep running; no other node can join`,
    });
  if (limits.sites !== null && sites > limits.sites)
    drafts.push({
      code: 'license-sites-exceeded',
      text: `Nodes are at ${sites} locations, but ${name} allows ${limits.sites}. They keep running; no other location can be added`,
    });
  return drafts;
}
