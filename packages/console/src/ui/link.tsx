import type { ComponentChildren, JSX } from 'preact';
import { navigate } from '../data/state/router.js';

interface LinkProps {
  readonly to: string;
  readonly children: ComponentChildren;
  readonly class?: string;
  /** True if it leads to the current page. */
  readonly current?: boolean;
  /** For a link that changes only a part of the current page. */
  readonly keepScroll?: boolean;
}

/** A link within the console. The browser handles clicks with a modifier key, which open new tabs. */
export function Link({ to, children, class: extra, current, keepScroll = false }: LinkProps): JSX.Element {
  const onClick = (event: MouseEvent) => {
    if (event.defaultPrevented || event.button !== 0) return;
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to, { keepScroll });
  };
  return (
    <a
      href={to}
      onClick={onClick}
      {...(extra === undefined ? {} : { class: extra })}
      {...(current ? { 'aria-current': 'page' as const } : {})}
    >
      {children}
    </a>
  );
}
