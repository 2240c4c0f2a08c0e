import { type License, licenseBeginsAt, licenseStatus, utcTime } from '@shoal/common';
import { type LicensePeriod, licenseAt } from './timeline.js';

/** When a license that isn't in force now takes effect, and a text about it that follows its name. */
export interface PeriodText {
  /** Null: never, because of other licenses. */
  readonly from: number | null;
  readonly message: string;
}

/** When `license`, one of `licenses`, takes effect. `periods`: their timeline. */
export function periodOf(
  license: License,
  licenses: readonly License[],
  periods: readonly [LicensePeriod, ...LicensePeriod[]],
): PeriodText {
  const index = periods.findIndex((period) => period.license === license);
  const period = periods[index];
  if (period === undefined) return { from: null, message: neverText(license, licenses, periods[0].from) };
  if (index === 0) return { from: period.from, message: 'takes effect immediately' };
  const before = periods[index - 1]?.license ?? null;
  const begins = period.from === licenseBeginsAt(license);
  const from = begins ? license.notBefore : period.from;
  const { expiresAt, graceMs } = license;
  const grace = from < expiresAt ? '' : `, within its grace period until ${utcTime(expiresAt + graceMs)}`;
  return {
    from,
    message: `takes effect at ${utcTime(from)}${sinceText(before, period.from, begins)}${grace}`,
  };
}

function sinceText(before: License | null, at: number, begins: boolean): string {
  if (before === null) return '';
  if (begins) return `, replacing ${before.id}`;
  return at === before.expiresAt
    ? `, when ${before.id} expires`
    : `, when the grace period of ${before.id} ends`;
}

function neverText(license: License, licenses: readonly License[], now: number): string {
  const at = Math.max(now, licenseBeginsAt(license));
  const by = licenseAt(licenses, at);
  // The license that supersedes it is in force whenever this one could be.
  if (by === null) return 'never takes effect';
  const name = `${by.id} (${by.tier})`;
  if (licenseStatus(license, at).state === 'grace') {
    return `is not used: it expired at ${utcTime(license.expiresAt)}, and ${name} is in force`;
  }
  const when = at > now ? `from ${utcTime(by.notBefore)}` : '';
  return `is not used: it is older than ${name}, which is valid ${when === '' ? '' : `${when} `}until ${utcTime(by.expiresAt)}`;
}
