import type { TokenView } from '@shoal/common';
import { tokenPurpose } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import type { PageProps } from '../data/state/session.js';
import { NewToken } from '../nodes/new-token.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { RemovalDialog } from '../ui/removal-dialog.js';
import { RowButton } from '../ui/row-button.js';
import { WordBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

/** Lists, creates and revokes join tokens. */
export function TokensPage(_: PageProps): JSX.Element {
  const query = usePoll((signal) => call('token.list', {}, signal), listsEveryMs, []);
  const [creating, setCreating] = useState(false);
  const [revoking, setRevoking] = useState<TokenView>();
  const close = () => {
    setCreating(false);
    setRevoking(undefined);
    query.reload();
  };
  return (
    <Page
      title="Join tokens"
      actions={
        <button type="button" class="button primary" onClick={() => setCreating(true)}>
          Create token…
        </button>
      }
    >
      <p class="lead muted">
        A host needs a token only to join the cluster. After that, its agent uses its own certificate.
      </p>
      <QueryResult query={query} what="the tokens">
        {({ tokens }) => <Tokens tokens={tokens} onRevoke={setRevoking} />}
      </QueryResult>
      {creating && <NewToken onClose={close} />}
      {revoking !== undefined && <Revoke token={revoking} onClose={close} />}
    </Page>
  );
}

interface TokensProps {
  readonly tokens: readonly TokenView[];
  readonly onRevoke: (token: TokenView) => void;
}

const columns: readonly Column<TokenView>[] = [
  { heading: 'Token', kind: 'name', cell: ({ id }) => <code>{id}</code> },
  { heading: 'State', kind: 'status', cell: ({ state }) => <WordBadge word={state} /> },
  { heading: 'For', cell: tokenPurpose },
  { heading: 'Uses left', cell: ({ usesLeft, uses }) => `${usesLeft} of ${uses}` },
  { heading: 'Expires', cell: ({ expiresAt }) => <Time at={expiresAt} /> },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
];

function Tokens({ tokens, onRevoke }: TokensProps): JSX.Element {
  if (tokens.length === 0) {
    return (
      <p class="empty">
        No tokens yet. Create one here, or run <code>shoal token create</code> on the controller’s host.
      </p>
    );
  }
  const revoke = (token: TokenView) =>
    token.state === 'active' && (
      <RowButton label="Revoke" subject={`token ${token.id}`} onClick={() => onRevoke(token)} />
    );
  return (
    <Table
      caption="Join tokens, newest first"
      columns={[...columns, { heading: 'Actions', kind: 'actions', cell: revoke }]}
      rows={[...tokens].sort((a, b) => b.createdAt - a.createdAt)}
      rowKey={({ id }) => id}
    />
  );
}

function Revoke({ token, onClose }: { token: TokenView; onClose: () => void }): JSX.Element {
  const revoke = async () => {
    await call('token.revoke', { id: token.id });
    onClose();
  };
  return (
    <RemovalDialog title={`Revoke the token ${token.id}?`} action="Revoke" remove={revoke} onClose={onClose}>
      <p>Hosts can no longer join with it. Nodes that have already joined aren’t affected.</p>
    </RemovalDialog>
  );
}
