import type { Notice } from '@shoal/common';
import type { JSX } from 'preact';
import { subjectPath } from '../data/state/subject-path.js';
import { Icon } from './icon.js';
import { Link } from './link.js';
import { NoticeText } from './notice-text.js';
import { Time } from './text.js';

const tones = { critical: 'bad', warning: 'warn', info: 'quiet' } as const;

/** Notices from the controller with what to do, and links to what they are about. */
export function NoticeList({ notices }: { notices: readonly Notice[] }): JSX.Element | null {
  if (notices.length === 0) return null;
  return (
    <ul class="notices">
      {notices.map((notice) => (
        <li
          key={`${notice.code} ${notice.subject.name} ${notice.text}`}
          class={`tone-${tones[notice.severity]}`}
        >
          <Icon name={notice.severity === 'info' ? 'dot' : 'alert'} />
          <span>
            <NoticeText notice={notice} /> <NoticeOrigin notice={notice} />
          </span>
        </li>
      ))}
    </ul>
  );
}

interface NoticeOriginProps {
  readonly notice: Notice;
  /** Leaves out the time. */
  readonly plain?: boolean;
}

/** Since when, and a link to the page about it unless an action already leads there. */
export function NoticeOrigin({ notice, plain = false }: NoticeOriginProps): JSX.Element {
  const { at, subject, actions } = notice;
  const path = subjectPath(subject);
  const isLinked = path === undefined || window.location.pathname === path;
  return (
    <span class="hint">
      {at !== null && !plain && <Time at={at} />}
      {!isLinked && !actions.some(({ link }) => link === path) && (
        <>
          {' '}
          <Link to={path}>{subject.name}</Link>
        </>
      )}
    </span>
  );
}
