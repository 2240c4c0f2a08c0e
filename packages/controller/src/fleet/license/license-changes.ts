import { type LicenseChange, licenseStatus } from '@shoal/common';
import { type EffectiveLicense, isLicensed } from './effective-license.js';

/**
 * The changes between two checks of the licenses, the second one at `now` (trusted time). `requested`: what
 * an operator changed in between.
 */
export function licenseChanges(
  before: EffectiveLicense,
  after: EffectiveLicense,
  now: number,
  requested?: LicenseChange,
): readonly LicenseChange[] {
  const changes: LicenseChange[] = requested === undefined ? [] : [requested];
  const was = isLicensed(before) ? before.license : null;
  const state = was === null ? undefined : licenseStatus(was, now).state;
  if (was !== null && (state === 'expired' || (state === 'grace' && before.state !== 'grace')))
    changes.push({ change: 'ended', licenseId: was.id });
  const is = isLicensed(after) ? after.license : null;
  const isAnother = is !== null && (is.id !== was?.id || is.issuedAt !== was.issuedAt);
  if (isAnother && is.id !== requested?.licenseId) changes.push({ change: 'took-over', licenseId: is.id });
  const known = new Set(refusals(before).map(({ key }) => key));
  for (const { key, licenseId } of refusals(after))
    if (!known.has(key)) changes.push({ change: 'refused', licenseId });
  return changes;
}

function refusals({ problems }: EffectiveLicense): readonly { key: string; licenseId: string | null }[] {
  return problems
    .filter(({ reason }) => reason !== 'superseded' && reason !== 'expired')
    .map(({ source, licenseId, reason }) => ({ key: `${source} ${licenseId} ${reason}`, licenseId }));
}
