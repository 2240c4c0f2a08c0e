import {
  counted,
  type InstalledLicenseView,
  type LicenseView,
  type LimitUseView,
  type NextLicenseView,
  type NodeLeaseView,
  timeLeft,
} from '@shoal/common';
import { unaskedLimits } from './issue-warnings.js';
import { left, localTime, type Palette, printable } from './text.js';

/**
 * The license in one line for `shoal status`: tier, license, expiry, the next license, usage of each limit,
 * and limits per service.
 */
export function licenseLine(license: LicenseView, paint: Palette): string {
  const { sites, nodes, service } = license.limits;
  const { requestsPerSecond: rate } = service;
  const perService = rate === undefined ? '' : `; ${rate} requests/s per node and service`;
  const then = license.next
    .slice(0, 1)
    .map(({ licenseId, tier }) => `, then ${printable(licenseId)} (${tier})`);
  return `${paint.bold(license.tier)}${idText(license)}, ${endText(license, paint)}${then.join('')}; ${useText('location', sites, paint)}, ${useText('node', nodes, paint)}${perService}`;
}

/**
 * All details of the license, one per line. Values that differ from `before` are shown as changes: `free ->
 * premium`.
 */
export function licenseText(license: LicenseView, paint: Palette, before: LicenseView = license): string {
  const { leaseMs, next, problems, warnings, customer, vendor } = license;
  const changing = (text: (view: LicenseView) => string): string => {
    const [was, is] = [text(before), text(license)];
    return was === is ? is : `${was} -> ${is}`;
  };
  return linesText([
    ['tier', changing(({ tier }) => paint.bold(tier))],
    ['license', changing(({ licenseId }) => (licenseId === null ? 'none' : printable(licenseId)))],
    ...(customer === null ? [] : [['customer', printable(customer)]]),
    ...(vendor === null ? [] : [['vendor', printable(vendor)]]),
    ['status', endText(license, paint)],
    ...next.map((one) => ['next', nextText(one)]),
    ['locations', changing(({ limits }) => useText('', limits.sites, paint))],
    ['nodes', changing(({ limits }) => useText('', limits.nodes, paint))],
    ['features', changing(({ limits: { features } }) => featuresText(features))],
    ['per service', changing(({ limits }) => perServiceText(limits.service))],
    ...unaskedLimits(license.limits.service).map(({ message, isSlip }) => [
      isSlip ? paint.warn('warning') : 'note',
      printable(message),
    ]),
    ['leases last', left(leaseMs, 0)],
    ...warnings.map(({ severity, message }) => [
      severity === 'critical' ? paint.bad('problem') : paint.warn('warning'),
      printable(message),
    ]),
    ...problems
      // The others are already in the warnings.
      .filter(({ reason }) => reason === 'superseded')
      .map(({ message, hint }) => ['not in force', printable(`${message}. ${hint}`)]),
  ]);
}

function featuresText(features: readonly string[]): string {
  return features.includes('*') ? 'all' : features.join(', ') || 'none';
}

function perServiceText(service: Readonly<Record<string, number>>): string {
  const limits = Object.entries(service).map(([name, limit]) => `${name} ${limit}`);
  return limits.length === 0 ? 'no limits' : `${limits.join(', ')} (on each node)`;
}

function nextText(next: NextLicenseView): string {
  const { licenseId, tier, notBefore, countsFrom, expiresAt, graceEndsAt, message } = next;
  const from = `${licenseId}, ${tier}, from ${localTime(countsFrom)}`;
  if (countsFrom >= expiresAt)
    return printable(`${from}, in its grace period until ${localTime(graceEndsAt)}`);
  const text = `${from} to ${localTime(expiresAt)}`;
  // The normal case, in force from its start, needs no explanation.
  return printable(countsFrom === notBefore ? text : `${text}: ${message}`);
}

/** The effect of installing a license, and the resulting license. */
export function installedText(license: InstalledLicenseView, paint: Palette): string {
  const { counts, message } = license.outcome;
  return `${(counts === 'never' ? paint.warn : paint.good)(printable(`${message}.`))}\n${licenseText(license, paint)}`;
}

/** The effect that installing a license would have, and what would change now. */
export function previewText(license: InstalledLicenseView, before: LicenseView, paint: Palette): string {
  const { counts, message } = license.outcome;
  const outcome = (counts === 'never' ? paint.warn : paint.good)(printable(`${message}.`));
  return `Nothing was installed. With this license:\n${outcome}\n${licenseText(license, paint, before)}`;
}

/**
 * The license that `shoal license rm` removes without an id: the only installed one. Null if its id is
 * unknown.
 */
export function onlyInstalled({ licenseId, next, problems }: LicenseView): string | null {
  const other = [...next, ...problems].find(({ source }) => source === 'installed');
  return other === undefined ? licenseId : other.licenseId;
}

/** The effect of removing a license, and the resulting license. */
export function removedText(
  removed: string | null,
  before: LicenseView,
  after: LicenseView,
  paint: Palette,
): string {
  const name = removed === null ? 'The license was' : printable(removed);
  return `${name} removed; ${nowInForceText(before, after)}.\n${licenseText(after, paint)}`;
}

function nowInForceText(before: LicenseView, after: LicenseView): string {
  const { tier, licenseId, limits } = after;
  const was = isInForce(before);
  if (licenseId !== null && isInForce(after)) {
    const name = printable(`${licenseId} (${tier})`);
    return was && before.licenseId === licenseId ? `${name} stays in force` : `${name} is now in force`;
  }
  const { sites, nodes, service } = limits;
  const { requestsPerSecond: rate } = service;
  const allowed = [
    ...(sites.limit === null ? [] : [counted(sites.limit, 'location')]),
    ...(nodes.limit === null ? [] : [counted(nodes.limit, 'node')]),
    ...(rate === undefined ? [] : [`${rate} requests/s per node and service`]),
  ];
  return `the ${tier} tier ${was ? 'now' : 'still'} applies: ${allowed.join(', ')}`;
}

function isInForce({ status }: LicenseView): boolean {
  return status === 'active' || status === 'expiring' || status === 'grace';
}

function linesText(lines: readonly (readonly string[])[]): string {
  return lines
    .map(([name = '', value]) => `${name}${' '.repeat(Math.max(1, 13 - visible(name)))}${value}\n`)
    .join('');
}

/** A node's lease in a table: `active 6d`, `degraded`; `-` if unknown. */
export function leaseText(lease: NodeLeaseView | null, paint: Palette): string {
  if (lease === null) return '-';
  const { state, tier, expiresAt } = lease;
  const paintState = state === 'active' ? paint.good : state === 'degraded' ? paint.bad : paint.warn;
  const rest = expiresAt === null || expiresAt <= Date.now() ? '' : ` ${left(expiresAt)}`;
  return `${tier} ${paintState(state)}${rest}`;
}

function idText({ licenseId, customer }: LicenseView): string {
  if (licenseId === null) return '';
  return ` (${printable(licenseId)}${customer === null ? '' : `, ${printable(customer)}`})`;
}

function endText({ status, expiresAt, graceEndsAt, problems }: LicenseView, paint: Palette): string {
  if (status === 'refused') return paint.bad(`no valid license: ${refusedText(problems)}`);
  if (expiresAt === null || graceEndsAt === null) return 'no license';
  const now = Date.now();
  if (status === 'grace')
    return paint.warn(`${timeLeft(expiresAt, now)}, in force until ${localTime(graceEndsAt)}`);
  if (status === 'expired') return paint.bad(`${timeLeft(expiresAt, now)}, ${localTime(expiresAt)}`);
  const until = `until ${localTime(expiresAt)} (${timeLeft(expiresAt, now)})`;
  return status === 'expiring' ? paint.warn(until) : until;
}

/** `1 refused (lic-7)`, `2 refused`. */
function refusedText(problems: LicenseView['problems']): string {
  const refused = problems.filter(({ reason }) => reason !== 'superseded' && reason !== 'expired');
  const ids = refused.flatMap(({ licenseId }) => (licenseId === null ? [] : [printable(licenseId)]));
  return `${refused.length} ${refused.every(({ reason }) => reason === 'unreadable') ? 'unreadable' : 'refused'}${ids.length === 0 ? '' : ` (${ids.join(', ')})`}`;
}

function useText(what: string, { limit, used, uncounted }: LimitUseView, paint: Palette): string {
  const more = uncounted ? ` (and ${uncounted} for voters)` : '';
  const name = what === '' ? '' : ` ${what}${(limit ?? used) === 1 ? '' : 's'}`;
  if (limit === null) return what === '' ? `${used}${more}, no limit` : `${used}${name}${more} (no limit)`;
  const text = `${used} of ${limit}${name}${more}`;
  return used > limit ? paint.bad(text) : used === limit ? paint.warn(text) : text;
}

/** The length of a text without its color codes. */
function visible(text: string): number {
  return text.replaceAll(new RegExp(`${String.fromCharCode(27)}\\[\\d+m`, 'g'), '').length;
}
