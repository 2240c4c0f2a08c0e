import { noticeText } from '@shoal/common/notice-text';
import { causesFirst } from '@shoal/common/words';
import type { JSX } from 'preact';
import { count, withFullStop } from '../data/lib/format.js';
import { localText, sortNotices } from '../data/lib/notices.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from './icon.js';
import { NoticeText } from './notice-text.js';

/**
 * All warnings, on every page; collapsed, only the first one is shown. License warnings have their own
 * banner.
 */
export function Warnings(): JSX.Element | null {
  const status = useStore(cluster, (state) => state.status);
  const notices = status === null ? [] : sortNotices(causesFirst(status));
  const [first] = notices;
  if (first === undefined) return null;
  const isBad = first.severity === 'critical';
  return (
    <section class={`warnings tone-${isBad ? 'bad' : 'warn'}`} aria-label="Warnings">
      <details>
        <summary>
          <Icon name="alert" />
          <strong>{count(notices.length, isBad ? 'problem' : 'warning')}</strong>
          <span class="warnings-first">{withFullStop(localText(first, Date.now()))}</span>
          <Icon name="chevron" class="warnings-more" />
        </summary>
        <ul>
          {notices.map((notice) => (
            <li key={noticeText(notice)}>
              <NoticeText notice={notice} />
            </li>
          ))}
        </ul>
      </details>
    </section>
  );
}
