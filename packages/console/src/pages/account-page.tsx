import { rightsText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import type { PageProps } from '../data/state/session.js';
import { SecondFactorPanel } from '../people/second-factor/second-factor-panel.js';
import { PasswordPanel } from '../people/users/password-panel.js';
import { SessionsPanel } from '../people/users/sessions-panel.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';

/** The settings of the user who is logged in. */
export function AccountPage({ user }: PageProps): JSX.Element {
  const query = useQuery((signal) => call('account.get', {}, signal), []);
  return (
    <Page title="Account">
      <p class="lead muted">
        You are logged in as <bdi>{user.name}</bdi>, with the role {rightsText(user)}.
      </p>
      <QueryResult query={query} what="your account">
        {(account) => <PasswordPanel user={account.user} onChanged={query.reload} />}
      </QueryResult>
      {query.data?.user.provider === null && <SecondFactorPanel onChange={query.reload} />}
      {query.data !== undefined && <SessionsPanel {...query.data} onChanged={query.reload} />}
    </Page>
  );
}
