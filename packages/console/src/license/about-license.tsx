import type { LicenseView } from '@shoal/common';
import { lengthOfTime } from '@shoal/common/time-left';
import type { JSX } from 'preact';
import { dayOf, isLapsed } from '../data/lib/license-words.js';
import { Time } from '../ui/text.js';

/** The current tier, its license, and when that expires. */
export function AboutLicense({ license }: { license: LicenseView }): JSX.Element {
  const { tier, status, licenseId, customer, vendor, expiresAt, graceEndsAt, leaseMs, coveredUntil } =
    license;
  const explanation = explain(license);
  return (
    <>
      <p class={isLapsed(license) ? 'license-tier tone-bad' : 'license-tier'}>{tier}</p>
      {explanation !== '' && <p class="muted">{explanation}</p>}
      <dl class="facts">
        {licenseId !== null && (
          <>
            <Fact name={status === 'expired' ? 'last license' : 'license'} value={<code>{licenseId}</code>} />
            <Fact name="customer" value={customer ?? '–'} />
            <Fact name="vendor" value={vendor ?? '–'} />
            <Fact name="expiry" value={<DatedTime at={expiresAt} />} />
            <Fact name="end of grace period" value={<DatedTime at={graceEndsAt} />} />
            {coveredUntil !== null && coveredUntil !== expiresAt && (
              <Fact name="covered until" value={<DatedTime at={coveredUntil} />} />
            )}
          </>
        )}
        <Fact name="lease term" value={lengthOfTime(leaseMs)} />
      </dl>
    </>
  );
}

/** Why the free tier applies, if it does. */
function explain({ status, next }: LicenseView): string {
  if (status === 'refused') return 'No license is valid, so the free tier applies.';
  if (status === 'expired') return 'The license has expired, so the free tier applies.';
  if (status !== 'none') return '';
  return next.length === 0
    ? 'No license is installed, so the free tier applies. It doesn’t expire.'
    : 'No license is in force yet, so the free tier applies.';
}

function Fact({ name, value }: { name: string; value: JSX.Element | string }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}

/** A relative time with its date. */
function DatedTime({ at }: { at: number | null }): JSX.Element {
  return (
    <>
      <Time at={at} />
      {at !== null && <span class="muted"> ({dayOf(at)})</span>}
    </>
  );
}
