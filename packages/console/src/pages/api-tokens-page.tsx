import type { ApiTokenUse, ApiTokenView } from '@shoal/common';
import { rightsText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import type { PageProps } from '../data/state/session.js';
import {
  CreateApiToken,
  ResumeApiToken,
  RevokeApiToken,
  RotateApiToken,
} from '../people/api-tokens/dialogs.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { RowButton } from '../ui/row-button.js';
import { WordBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

type Open =
  { readonly action: 'Create' } | { readonly action: 'Resume' | 'Rotate' | 'Revoke'; readonly name: string };

/** Lists, creates, rotates, resumes and revokes API tokens. */
export function ApiTokensPage(_: PageProps): JSX.Element {
  const query = usePoll((signal) => call('api-token.list', {}, signal), listsEveryMs, []);
  const [open, setOpen] = useState<Open>();
  const close = () => {
    setOpen(undefined);
    query.reload();
  };
  return (
    <Page
      title="API tokens"
      actions={
        <button type="button" class="button primary" onClick={() => setOpen({ action: 'Create' })}>
          Create API token…
        </button>
      }
    >
      <p class="lead muted">
        Give each pipeline or program its own token. History and audit log show it as <code>token:NAME</code>.
      </p>
      <QueryResult query={query} what="the API tokens">
        {({ tokens }) => <ApiTokens tokens={tokens} onOpen={setOpen} />}
      </QueryResult>
      {open?.action === 'Create' && <CreateApiToken onClose={close} />}
      {open?.action === 'Resume' && <ResumeApiToken name={open.name} onClose={close} />}
      {open?.action === 'Rotate' && <RotateApiToken name={open.name} onClose={close} />}
      {open?.action === 'Revoke' && <RevokeApiToken name={open.name} onClose={close} />}
    </Page>
  );
}

function Use({ use }: { use: ApiTokenUse | null }): JSX.Element {
  return use === null ? (
    <span>never</span>
  ) : (
    <span>
      <Time at={use.at} /> from {use.address}
    </span>
  );
}

function withOldValue(current: JSX.Element, old: JSX.Element | null): JSX.Element {
  return (
    <div>
      {current}
      {old !== null && <div class="muted">Old value: {old}</div>}
    </div>
  );
}

const columns: readonly Column<ApiTokenView>[] = [
  { heading: 'Name', kind: 'name', cell: ({ name }) => name },
  { heading: 'State', kind: 'status', cell: ({ state }) => <WordBadge word={state} /> },
  { heading: 'Rights', cell: rightsText },
  {
    heading: 'Expires',
    cell: ({ expiresAt, previous }) =>
      withOldValue(<Time at={expiresAt} />, previous && <Time at={previous.expiresAt} />),
  },
  {
    heading: 'Last used',
    cell: ({ lastUse, previous }) =>
      withOldValue(<Use use={lastUse} />, previous && <Use use={previous.lastUse} />),
  },
  { heading: 'Issued by', cell: ({ issuedBy }) => issuedBy },
];

interface ApiTokensProps {
  readonly tokens: readonly ApiTokenView[];
  readonly onOpen: (open: Open) => void;
}

function ApiTokens({ tokens, onOpen }: ApiTokensProps): JSX.Element {
  if (tokens.length === 0) {
    return (
      <p class="empty">
        No API tokens yet. Create one here, or run <code>shoal api-token create NAME</code>.
      </p>
    );
  }
  const buttons = ({ name, state }: ApiTokenView) =>
    (['Resume', 'Rotate', 'Revoke'] as const)
      .filter((action) => action !== 'Resume' || state === 'suspended')
      .map((action) => (
        <RowButton key={action} label={action} subject={name} onClick={() => onOpen({ action, name })} />
      ));
  return (
    <Table
      caption="API tokens"
      columns={[...columns, { heading: 'Actions', kind: 'actions', cell: buttons }]}
      rows={tokens}
      rowKey={({ name }) => name}
    />
  );
}
