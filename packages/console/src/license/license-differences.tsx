import type { InstalledLicenseView, LicenseView, LicenseWarningView } from '@shoal/common';
import type { JSX } from 'preact';
import { sentence } from '../data/lib/format.js';
import { licenseDifferences, withNextLicense } from '../data/lib/license-words.js';
import { clock } from '../data/state/clock.js';
import { useStore } from '../data/state/store.js';
import { Notice } from '../ui/notice.js';
import { NoticeText } from '../ui/notice-text.js';

const tones = { now: 'good', later: 'busy', never: 'warn' } as const;

/** When a license would take effect, what it would change, and its warnings. */
export function LicenseDifferences({
  before,
  after,
}: {
  before: LicenseView;
  after: InstalledLicenseView;
}): JSX.Element {
  const now = useStore(clock);
  const { outcome } = after;
  const tone = tones[outcome.counts];
  if (outcome.counts === 'never') {
    return (
      <Notice tone={tone} title={sentence(outcome.message)}>
        <p>Installing it would have no effect as long as the other licenses are installed.</p>
      </Notice>
    );
  }
  const next = after.next.find(({ licenseId }) => licenseId === outcome.licenseId);
  const result = next === undefined ? after : withNextLicense(before, next);
  const rows = licenseDifferences(before, result, now);
  const isKnown = (warning: LicenseWarningView) =>
    before.warnings.some(
      ({ code, subject }) => code === warning.code && subject.name === warning.subject.name,
    );
  const fresh = after.warnings.filter((warning) => !isKnown(warning));
  return (
    <>
      <Notice tone={tone} title={sentence(outcome.message)} />
      {!rows.some(({ isChanged }) => isChanged) && <p role="status">No changes.</p>}
      <table class="license-differences">
        <caption class="visually-hidden">What the license would change</caption>
        <thead>
          <tr>
            <td />
            <th scope="col">Now</th>
            <th scope="col">After</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.what} class={row.isChanged ? 'is-changed' : ''}>
              <th scope="row">{row.what}</th>
              <td>{row.before}</td>
              <td>{row.isChanged ? <strong>{row.after}</strong> : row.after}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {fresh.map((warning) => (
        <Notice key={warning.message} tone="warn" title={<NoticeText notice={warning} plain />} />
      ))}
    </>
  );
}
