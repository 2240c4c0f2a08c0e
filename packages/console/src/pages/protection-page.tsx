import type { JSX } from 'preact';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { BansPanel } from '../edge/protection/bans-panel.js';
import { UnderAttackPanel } from '../edge/protection/under-attack-panel.js';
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
