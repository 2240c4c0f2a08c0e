import { capitalized } from '@shoal/common/words';
import type { ComponentChildren, JSX } from 'preact';
import type { ApiError } from '../data/api/api-error.js';
import { withoutFlags } from '../data/lib/field-mistakes.js';
import { Icon } from './icon.js';
import { Link } from './link.js';

const icons = { bad: 'cross', warn: 'alert', busy: 'sync', good: 'check' } as const;

interface NoticeProps {
  readonly tone: keyof typeof icons;
  readonly title: ComponentChildren;
  readonly children?: ComponentChildren;
  /** Screen readers announce it when it appears. */
  readonly urgent?: boolean;
}

/** A highlighted message. */
export function Notice({ tone, title, children, urgent = false }: NoticeProps): JSX.Element {
  return (
    <div class={`notice tone-${tone}`} {...(urgent ? { role: 'alert' as const } : {})}>
      <Icon name={icons[tone]} />
      <div class="notice-body">
        <p class="notice-title">{title}</p>
        {children}
      </div>
    </div>
  );
}

/** An error from the controller: what happened, where, and what to do. */
export function ErrorNotice({
  error,
  children,
}: {
  error: ApiError;
  children?: ComponentChildren;
}): JSX.Element {
  const links = error.actions.filter(({ link }) => link !== null);
  const problems = error.problems.filter((problem) => !error.message.includes(problem.message));
  const hint = withoutFlags(error.hint ?? '');
  return (
    <Notice tone="bad" urgent title={capitalized(error.message)}>
      {problems.length > 0 && (
        <ul class="problems">
          {problems.map((problem) => (
            <li key={`${problem.path}${problem.position?.line}${problem.message}`}>{problem.message}</li>
          ))}
        </ul>
      )}
      {hint !== '' && <p>{capitalized(hint)}</p>}
      {links.length > 0 && (
        <p>
          {links.map(({ text, link }) => (
            <Link key={text} to={link ?? ''}>
              {text}
            </Link>
          ))}
        </p>
      )}
      {children}
    </Notice>
  );
}
