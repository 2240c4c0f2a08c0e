import type { JSX } from 'preact';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { ControllersPanel } from '../nodes/maintenance/controllers-panel.js';
import { Page } from '../ui/page.js';

/** The cluster's controllers and their store. */
export function ControllersPage({ user }: PageProps): JSX.Element {
  return (
    <Page title="Controllers">
      <ControllersPanel mayChange={may(user.role, 'admin')} />
    </Page>
  );
}
