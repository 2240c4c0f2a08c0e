import { groupBy } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { User } from '../data/api/session.js';
import { may } from '../data/state/roles.js';
import { Icon } from '../ui/icon.js';
import { Link } from '../ui/link.js';
import { isWithin, settings } from '../ui/navigation.js';

/** The pages of the settings by group: a sidebar, or a menu on narrow screens. */
export function SettingsNavigation({ user, path }: { user: User; path: string }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const pages = settings.pages?.filter(({ role }) => may(user.role, role)) ?? [];
  return (
    <nav class="settings-nav" aria-label={settings.label}>
      <button type="button" class="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon name="chevron" /> All settings
      </button>
      <div class="settings-groups">
        {[...groupBy(pages, ({ group }) => group)].map(([group, own]) => (
          <div key={group}>
            <strong>{group}</strong>
            <ul>
              {own.map((page) => (
                <li key={page.to}>
                  <Link to={page.to} current={isWithin(path, page)}>
                    {page.label}
                  </Link>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </nav>
  );
}
