import type { JSX } from 'preact';
import { BansPanel } from '../protection/bans-panel.js';
import { UnderAttackPanel } from '../protection/under-attack-panel.js';
import { may } from '../state/roles.js';
import type { PageProps } from '../state/session.js';
import { Page } from '../ui/page.js';

/** What keeps floods away from the services. */
export function ProtectionPage({ user }: PageProps): JSX.Element {
  return (
    <Page title="Protection">
      <UnderAttackPanel user={user} />
      <BansPanel mayChange={may(user.role, 'operator') && user.scope === undefined} />
    </Page>
  );
}
