import type { LicenseView } from '@shoal/common';
import type { JSX } from 'preact';
import { count } from '../data/lib/format.js';
import { Notice } from '../ui/notice.js';
import { NoticeText } from '../ui/notice-text.js';

/** Warnings about the license. Licenses that aren't used have their own list. */
export function LicenseWarnings({ license }: { license: LicenseView }): JSX.Element | null {
  const warnings = license.warnings.filter(({ code }) => code !== 'license-refused');
  const tone = warnings.some(({ severity }) => severity === 'critical') ? 'bad' : 'warn';
  const [first, ...more] = warnings;
  if (first === undefined) return null;
  if (more.length === 0) return <Notice tone={tone} title={<NoticeText notice={first} />} />;
  return (
    <Notice tone={tone} title={count(warnings.length, 'warning')}>
      <ul class="problems">
        {warnings.map((warning) => (
          <li key={warning.message}>
            <NoticeText notice={warning} />
          </li>
        ))}
      </ul>
    </Notice>
  );
}
