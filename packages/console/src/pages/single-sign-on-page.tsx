import type { JSX } from 'preact';
import type { PageProps } from '../data/state/session.js';
import { ProviderPanel } from '../people/sso/provider-panel.js';
import { Page } from '../ui/page.js';
import { StoredSettings } from '../ui/settings/stored-settings.js';

/** Sets up the login with an OpenID Connect provider. */
export function SingleSignOnPage({ user }: PageProps): JSX.Element {
  return (
    <Page title="Single sign-on">
      <p class="lead muted">
        People log in with an OpenID Connect provider, and its groups decide their role. Local users can
        always log in with their password.
      </p>
      <StoredSettings name="sso">
        {(props) => <ProviderPanel {...props} isProviderUser={user.name.startsWith('sso:')} />}
      </StoredSettings>
    </Page>
  );
}
