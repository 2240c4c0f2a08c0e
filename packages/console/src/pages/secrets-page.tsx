import type { SecretView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { count } from '../data/lib/format.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { RemoveSecret } from '../edge/secrets/remove-secret.js';
import { SetSecret } from '../edge/secrets/set-secret.js';
import { CopyButton } from '../ui/copy-button.js';
import { Link } from '../ui/link.js';
import { Notice } from '../ui/notice.js';
import { Page, Section } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { RowButton } from '../ui/row-button.js';
import { WordBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';
import { UnlessScoped } from '../ui/unless-scoped.js';

type OpenDialog =
  | { readonly kind: 'set'; readonly secret: SecretView | undefined }
  | { readonly kind: 'remove'; readonly secret: SecretView };

/** Lists, sets and removes secrets. Their values are never shown. */
export function SecretsPage({ user }: PageProps): JSX.Element {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  const query = usePoll((signal) => call('secret.list', {}, signal), listsEveryMs, [changes]);
  const followsGit = useStore(cluster, (state) => state.status?.git !== undefined);
  const [dialog, setDialog] = useState<OpenDialog>();
  const maySet = may(user.role, 'operator');
  const close = (isChanged: boolean) => {
    setDialog(undefined);
    if (isChanged) query.reload();
  };
  const pending = query.data?.secrets.filter(({ isPending }) => isPending) ?? [];
  return (
    <Page
      title="Secrets"
      {...(maySet
        ? {
            actions: (
              <button
                type="button"
                class="button primary"
                onClick={() => setDialog({ kind: 'set', secret: undefined })}
              >
                Set secret…
              </button>
            ),
          }
        : {})}
    >
      <p class="lead muted">
        Specs refer to secrets by name. The values are stored encrypted on the controller and on the nodes
        that use them, and can’t be displayed.
      </p>
      {pending.length > 0 && (
        <Notice tone="warn" title={pendingWords(pending)}>
          <p>
            To roll {pending.length === 1 ? 'it' : 'them'} out,{' '}
            {followsGit ? (
              <>
                run <code>shoal git retry</code>.
              </>
            ) : (
              <>apply a spec, even an unchanged one. {maySet && <Link to="/apply">Apply</Link>}</>
            )}
          </p>
        </Notice>
      )}
      <QueryResult query={query} what="the secrets">
        {({ secrets }) => <Secrets secrets={secrets} {...(maySet ? { onOpen: setDialog } : {})} />}
      </QueryResult>
      <Recipient />
      {dialog?.kind === 'set' && (
        <SetSecret
          secret={dialog.secret}
          secrets={query.data?.secrets ?? []}
          onClose={(set) => close(set !== undefined)}
        />
      )}
      {dialog?.kind === 'remove' && (
        <RemoveSecret secret={dialog.secret} onClose={(removed = false) => close(removed)} />
      )}
    </Page>
  );
}

/** The public key for SOPS files. */
function Recipient(): JSX.Element | null {
  const recipient = useQuery((signal) => call('secret.recipient', {}, signal), []).data?.recipient;
  if (recipient === undefined) return null;
  return (
    <Section title="Secrets in Git" aside={<CopyButton text={recipient} label="Copy key" />}>
      <p>To keep secrets in a spec’s folder, encrypt them with SOPS for this cluster’s public age key:</p>
      <pre class="snippet wrap">{recipient}</pre>
    </Section>
  );
}

function pendingWords(pending: readonly SecretView[]): string {
  const [first] = pending;
  return pending.length === 1
    ? `${first?.name} has a new value that isn’t rolled out yet.`
    : `${pending.length} secrets have new values that aren’t rolled out yet.`;
}

interface SecretsProps {
  readonly secrets: readonly SecretView[];
  readonly onOpen?: (dialog: OpenDialog) => void;
}

const columns: readonly Column<SecretView>[] = [
  { heading: 'Name', kind: 'name', cell: ({ name }) => <code>{name}</code> },
  {
    heading: 'State',
    kind: 'status',
    cell: ({ isPending, usedBy }) => (
      <WordBadge word={isPending ? 'new value pending' : usedBy.length > 0 ? 'in use' : 'unused'} />
    ),
  },
  {
    heading: 'Used by',
    cell: ({ usedBy }) =>
      usedBy.length === 0 ? (
        <span class="muted">none</span>
      ) : (
        usedBy.map(({ service, nodes }) => `${service} on ${count(nodes.length, 'node')}`).join(', ')
      ),
  },
  { heading: 'Set', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
];

function Secrets({ secrets, onOpen }: SecretsProps): JSX.Element {
  if (secrets.length === 0) {
    return (
      <UnlessScoped what="secrets">
        <p class="empty">
          No secrets yet. Set one here or run <code>shoal secret set NAME</code>.
        </p>
      </UnlessScoped>
    );
  }
  const actions: readonly Column<SecretView>[] =
    onOpen === undefined ? [] : [{ heading: 'Actions', kind: 'actions', cell: actionsOf(onOpen) }];
  return (
    <Table
      caption="Secrets by name"
      columns={[...columns, ...actions]}
      rows={secrets}
      rowKey={({ name }) => name}
    />
  );
}

const actionsOf = (onOpen: (dialog: OpenDialog) => void) =>
  function Actions(secret: SecretView): JSX.Element {
    const { name, isShared } = secret;
    if (isShared) return <span class="muted">Also used outside your scope</span>;
    return (
      <>
        <RowButton
          label="New value"
          subject={`for ${name}`}
          onClick={() => onOpen({ kind: 'set', secret })}
        />{' '}
        <RowButton label="Remove" subject={name} onClick={() => onOpen({ kind: 'remove', secret })} />
      </>
    );
  };
