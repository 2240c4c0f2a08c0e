import type { UserView } from '@shoal/common';
import { scopeText } from '@shoal/common/scope';
import { loginText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import { type PageProps, refreshSession } from '../data/state/session.js';
import { UserActions } from '../people/users/user-actions.js';
import { ChangeRole, InviteUser } from '../people/users/user-dialogs.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { Badge, type Look, look } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

type OpenDialog = { readonly kind: 'invite' } | { readonly kind: 'role' | 'manage'; readonly user: UserView };

const looks: Readonly<Record<UserView['state'], Look>> = {
  active: look('good', 'check', 'active', 'Can log in'),
  invited: look('busy', 'dot', 'invited', 'Must set a password with their link'),
  'link-expired': look('warn', 'alert', 'link expired', 'Needs a new link to set a password'),
  disabled: look('quiet', 'cross', 'disabled', 'Can’t log in'),
};

const columns = (open: (dialog: OpenDialog) => void): readonly Column<UserView>[] => [
  { heading: 'Name', kind: 'name', cell: ({ name }) => <bdi class="user-name">{name}</bdi> },
  { heading: 'State', kind: 'status', cell: ({ state }) => <Badge shown={looks[state]} /> },
  { heading: 'Role', cell: ({ role }) => role },
  { heading: 'Scope', cell: ({ scope }) => scopeText(scope) },
  { heading: 'Login', class: 'cell-together', cell: loginText },
  { heading: 'Last login', class: 'cell-together', cell: ({ lastLoginAt }) => <Time at={lastLoginAt} /> },
  {
    heading: 'Actions',
    kind: 'actions',
    class: 'cell-together',
    cell: (user) => (
      <>
        {user.provider === null && (
          <button
            type="button"
            class="button small"
            aria-label={`Change role of ${user.name}`}
            onClick={() => open({ kind: 'role', user })}
          >
            Change role…
          </button>
        )}{' '}
        <button
          type="button"
          class="button small"
          aria-label={`Manage ${user.name}`}
          onClick={() => open({ kind: 'manage', user })}
        >
          Manage…
        </button>
      </>
    ),
  },
];

/** Lists, invites and changes users. */
export function UsersPage({ user: self }: PageProps): JSX.Element {
  const query = usePoll((signal) => call('user.list', {}, signal), listsEveryMs, []);
  const [dialog, setDialog] = useState<OpenDialog>();
  const isSelf = dialog !== undefined && 'user' in dialog && dialog.user.name === self.name;
  const close = () => {
    setDialog(undefined);
    query.reload();
    if (isSelf) void refreshSession();
  };
  const invite = (
    <button type="button" class="button primary" onClick={() => setDialog({ kind: 'invite' })}>
      Invite user…
    </button>
  );
  return (
    <Page title="Users" actions={invite}>
      <p class="lead muted">
        These people can use the console and <code>shoal login</code>. Changes also apply to open sessions.
      </p>
      <QueryResult query={query} what="the users">
        {({ users }) => (
          <Table
            caption="Users by name"
            columns={columns(setDialog)}
            rows={users}
            rowKey={({ name }) => name}
          />
        )}
      </QueryResult>
      {dialog?.kind === 'invite' && <InviteUser onClose={close} />}
      {dialog?.kind === 'role' && <ChangeRole user={dialog.user} onClose={close} />}
      {dialog?.kind === 'manage' && <UserActions user={dialog.user} isSelf={isSelf} onClose={close} />}
    </Page>
  );
}
