import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { User } from '../data/api/session.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { useStore } from '../data/state/store.js';
import { theme, toggleTheme } from '../data/state/theme.js';
import { GuideLink } from '../ui/guide-link.js';
import { Icon, Mark } from '../ui/icon.js';
import { Link } from '../ui/link.js';
import { isWithin, sectionOf, sections, settings } from '../ui/navigation.js';
import { UserMenu } from '../ui/user-menu.js';

/** The cluster's name, license and connection, the navigation, and the user's menu. */
export function Header({ user, path, guide }: { user: User; path: string; guide: string }): JSX.Element {
  const status = useStore(cluster, (state) => state.status);
  const nav = useRef<HTMLElement>(null);
  const current = sectionOf(path);
  // On narrow screens the navigation scrolls: keep the current section in view.
  useEffect(() => {
    const show = () => {
      const bar = nav.current;
      const current = bar?.querySelector<HTMLElement>('[aria-current]');
      if (bar && current) bar.scrollLeft = current.offsetLeft - (bar.clientWidth - current.offsetWidth) / 2;
    };
    show();
    window.addEventListener('resize', show);
    return () => window.removeEventListener('resize', show);
  }, [path]);
  return (
    <header class="header">
      <div class="header-cluster">
        <Link to="/" class="brand">
          <Mark />
          <span class="visually-hidden">Shoal: </span>
          <span class="brand-name">{status?.clusterName ?? 'Shoal'}</span>
        </Link>
        {status !== null && (
          <Link to="/license" class={`tier tier-${status.license.status}`}>
            <span class="visually-hidden">License: </span>
            {status.tier}
          </Link>
        )}
        <ConnectionDot />
      </div>
      <nav class="nav" aria-label="Sections" ref={nav}>
        {sections
          .filter(({ role }) => may(user.role, role))
          .map((section) => (
            <Link key={section.to} to={section.to} current={section === current}>
              {section.label}
            </Link>
          ))}
      </nav>
      <div class="header-own">
        <Link to={settings.to} class="button quiet settings" current={settings === current}>
          <Icon name="sliders" />
          <span class="settings-name">{settings.label}</span>
        </Link>
        <GuideLink to={guide} class="button quiet settings">
          <Icon name="help" />
          <span class="settings-name">Guide</span>
        </GuideLink>
        <ThemeButton />
        <UserMenu user={user} />
      </div>
    </header>
  );
}

/** The pages of the current section, if it has several. */
export function SectionPages({ user, path }: { user: User; path: string }): JSX.Element | null {
  const section = sectionOf(path);
  if (section?.pages === undefined) return null;
  const pages = section.pages.filter(({ role }) => may(user.role, role));
  return (
    <nav class="subnav" aria-label={section.label}>
      {pages.map((page) => (
        <Link key={page.to} to={page.to} current={isWithin(path, page)}>
          {page.label}
        </Link>
      ))}
    </nav>
  );
}

const connectionWords = { connecting: 'connecting', live: 'live', lost: 'disconnected' } as const;

function ConnectionDot(): JSX.Element {
  const kind = useStore(cluster, (state) => state.connection.kind);
  return (
    <span class={`connection connection-${kind}`} title="Connection to the controller">
      <span class="connection-dot" aria-hidden="true" />
      {connectionWords[kind]}
    </span>
  );
}

function ThemeButton(): JSX.Element {
  const other = useStore(theme) === 'dark' ? 'light' : 'dark';
  const label = `Use the ${other} theme`;
  return (
    <button type="button" class="button quiet square" onClick={toggleTheme} aria-label={label} title={label}>
      <Icon name={other === 'dark' ? 'moon' : 'sun'} />
    </button>
  );
}
