import type { JSX } from 'preact';
import type { NavigationPage } from '../ui/navigation.js';
import { Page } from '../ui/page.js';

/** In place of a page that the user's role doesn't allow. */
export function ClosedPage({ page: { label, role } }: { readonly page: NavigationPage }): JSX.Element {
  return (
    <Page title={label}>
      <p class="empty">This page needs the role {role}. Ask an admin if you should have it.</p>
    </Page>
  );
}
