import type { LicenseProblemView } from '@shoal/common';
import type { JSX } from 'preact';
import { sentence } from '../data/lib/format.js';
import { dayOf } from '../data/lib/license-words.js';
import { NoticeText } from '../ui/notice-text.js';
import { Section } from '../ui/page.js';
import { RowButton } from '../ui/row-button.js';
import { Badge, type Look, look } from '../ui/status.js';

const invalid = (word: string): Look => look('bad', 'cross', word, 'This license isn’t used');

const reasons: Readonly<Record<LicenseProblemView['reason'], Look>> = {
  'not-a-license': invalid('not a license'),
  truncated: invalid('truncated'),
  algorithm: invalid('wrong algorithm'),
  'key-unknown': invalid('unknown key'),
  'key-revoked': invalid('revoked key'),
  signature: invalid('invalid signature'),
  content: invalid('invalid content'),
  'other-cluster': invalid('for another cluster'),
  'not-yet-valid': look('warn', 'behind', 'not valid yet', 'The license isn’t in force yet'),
  expired: invalid('expired'),
  'clock-doubtful': invalid('wrong clock'),
  unreadable: invalid('unreadable'),
  superseded: look('quiet', 'minus', 'superseded', 'Valid, but another license is in force'),
};

interface LicenseProblemsProps {
  readonly problems: readonly LicenseProblemView[];
  /** Opens the dialog that removes an installed license. Without it, there are no buttons for that. */
  readonly onRemove?: (licenseId: string) => void;
}

/** Licenses that aren't used, with the reason and what to do. */
export function LicenseProblems({ problems, onRemove }: LicenseProblemsProps): JSX.Element | null {
  if (problems.length === 0) return null;
  return (
    <Section title="Licenses not in use">
      <ul class="license-problems">
        {problems.map((problem) => {
          const { source, licenseId, known, reason, message, advice, actions } = problem;
          const isRemovable = onRemove !== undefined && source === 'installed' && licenseId !== null;
          // There is already a button for this.
          const others = actions.filter(({ code }) => !(isRemovable && code === 'remove-license'));
          return (
            <li key={`${source}${licenseId}${message}`}>
              <div class="panel-head">
                <strong>{licenseId ?? 'unknown license'}</strong>
                <Badge shown={reasons[reason]} />
                <span class="muted">{source === 'installed' ? 'installed' : `from ${source}`}</span>
                {isRemovable && (
                  <RowButton quiet label="Remove" subject={licenseId} onClick={() => onRemove(licenseId)} />
                )}
              </div>
              {known !== null && (
                <p class="muted">
                  {licenseId === null && `last known as ${known.licenseId}: `}
                  {known.tier}, for {known.customer}, until {dayOf(known.expiresAt)}
                </p>
              )}
              <p>{sentence(message)}</p>
              {(advice !== '' || others.length > 0) && (
                <p class="hint">
                  <NoticeText notice={{ text: advice, actions: others }} />
                </p>
              )}
            </li>
          );
        })}
      </ul>
    </Section>
  );
}
