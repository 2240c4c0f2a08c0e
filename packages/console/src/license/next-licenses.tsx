import type { LicenseView } from '@shoal/common';
import type { JSX } from 'preact';
import { count, sentence } from '../data/lib/format.js';
import { dayOf, featureWords, serviceLimitWords } from '../data/lib/license-words.js';
import { Section } from '../ui/page.js';
import { RowButton } from '../ui/row-button.js';
import { Badge, look } from '../ui/status.js';

const scheduled = look('busy', 'behind', 'scheduled', 'Takes effect automatically');

interface NextLicensesProps {
  readonly next: LicenseView['next'];
  /** Opens the dialog that removes an installed license. Without it, there are no buttons for that. */
  readonly onRemove?: (licenseId: string) => void;
}

/** Licenses that take effect later, in that order, with their limits. */
export function NextLicenses({ next, onRemove }: NextLicensesProps): JSX.Element | null {
  if (next.length === 0) return null;
  return (
    <Section title="Next licenses">
      <ul class="license-problems">
        {next.map(({ source, licenseId, tier, customer, expiresAt, limits, message }) => (
          <li key={licenseId}>
            <div class="panel-head">
              <strong>{licenseId}</strong>
              <Badge shown={scheduled} />
              <span class="muted">{source === 'installed' ? 'installed' : `from ${source}`}</span>
              {onRemove !== undefined && source === 'installed' && (
                <RowButton quiet label="Remove" subject={licenseId} onClick={() => onRemove(licenseId)} />
              )}
            </div>
            <p>{sentence(message)}</p>
            <p class="muted">
              {tier}, for {customer}, until {dayOf(expiresAt)}: {allowed(limits.sites, 'location')},{' '}
              {allowed(limits.nodes, 'node')}; features: {featureWords(limits.features)}; per service and
              node: {serviceLimitWords(limits.service)}
            </p>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function allowed(limit: number | null, what: string): string {
  return limit === null ? `unlimited ${what}s` : count(limit, what);
}
