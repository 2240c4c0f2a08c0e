import { rightsText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { SecondFactorPanel } from '../second-factor/second-factor-panel.js';
import type { PageProps } from '../shell.js';
import { Page } from '../ui/page.js';

/** The settings of the user who is logged in. */
export function AccountPage({ user }: PageProps): JSX.Element {
  return (
    <Page title="Account">
      <p class="lead muted">
        You are logged in as <bdi>{user.name}</bdi>, with the role {rightsText(user)}.
      </p>
      <SecondFactorPanel onChange={() => {}} />
    </Page>
  );
}
