import { type License, type LicenseState, licenseBeginsAt, licenseStatus } from '@shoal/common';

/** A period that starts at `from` (ms since the epoch) with this license in force; null: none. */
export interface LicensePeriod {
  readonly from: number;
  readonly license: License | null;
}

/**
 * The licenses in force from `now` on, one period after another; the first one starts now.
 *
 * The most recently issued valid license is in force. A license in its grace period is only used if there is
 * no other.
 */
export function licenseTimeline(
  licenses: readonly License[],
  now: number,
): readonly [LicensePeriod, ...LicensePeriod[]] {
  const periods: [LicensePeriod, ...LicensePeriod[]] = [{ from: now, license: licenseAt(licenses, now) }];
  for (const from of changeTimes(licenses, now)) {
    const license = licenseAt(licenses, from);
    if (license !== periods.at(-1)?.license) periods.push({ from, license });
  }
  return periods;
}

/** When licenses start, expire or end their grace period after `now`, in ascending order. */
export function changeTimes(licenses: readonly License[], now: number): readonly number[] {
  return licenses
    .flatMap((license) => [licenseBeginsAt(license), license.expiresAt, license.expiresAt + license.graceMs])
    .filter((at) => at > now)
    .sort((a, b) => a - b);
}

/** The license in force at a time; null: none. */
export function licenseAt(licenses: readonly License[], at: number): License | null {
  const good = licenses
    .map((license) => ({ license, state: licenseStatus(license, at).state }))
    .filter(({ state }) => canBeInForce(state));
  return good.sort(byPrecedence)[0]?.license ?? null;
}

/** Whether a license in this state can be in force. */
export function canBeInForce(state: LicenseState | 'none' | 'refused'): boolean {
  return state === 'active' || state === 'expiring' || state === 'grace';
}

/** The first gap between two licenses; null: none. */
export function gapOf(
  periods: readonly LicensePeriod[],
): { readonly from: number; readonly until: number } | null {
  for (const [index, { from, license }] of periods.entries()) {
    const next = periods[index + 1]?.license;
    if (index > 0 && license === null && next) return { from, until: next.notBefore };
  }
  return null;
}

/**
 * End of the time that is licensed without a gap from the first period on; null: no license is in force. A
 * license that is only used in its grace period doesn't extend it.
 */
export function coveredUntil(periods: readonly LicensePeriod[]): number | null {
  let end: number | null = null;
  for (const { from, license } of periods) {
    if (license === null) break;
    if (end === null || from < license.expiresAt) end = license.expiresAt;
  }
  return end;
}

interface Candidate {
  readonly license: License;
  readonly state: LicenseState;
}

function byPrecedence(a: Candidate, b: Candidate): number {
  const grace = Number(a.state === 'grace') - Number(b.state === 'grace');
  if (grace !== 0) return grace;
  if (a.license.issuedAt !== b.license.issuedAt) return b.license.issuedAt - a.license.issuedAt;
  if (a.license.id !== b.license.id) return a.license.id < b.license.id ? 1 : -1;
  return b.license.expiresAt - a.license.expiresAt;
}
