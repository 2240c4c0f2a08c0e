import type { ConsumerChange, ConsumerView } from '@shoal/common';
import { cleanText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { ChangeResult, CreateConsumer, RevokeKeys, RotateKey } from '../edge/consumers/consumer-dialogs.js';
import { TrafficPanel } from '../observe/traffic/traffic-panel.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';
import { RowButton } from '../ui/row-button.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

const shownConsumers = 200;
const readEveryMs = 10_000;

type Dialog =
  | { readonly kind: 'create' }
  | { readonly kind: 'rotate' | 'revoke'; readonly name: string }
  | { readonly kind: 'result'; readonly change: ConsumerChange };

function keyText({ keys }: ConsumerView): JSX.Element | string {
  const [old, newest] = [keys.at(-2), keys.at(-1)];
  if (newest === undefined) return 'None: it has tokens, or was revoked';
  return (
    <>
      <div>
        Created <Time at={newest.createdAt} /> by {newest.createdBy}
      </div>
      {old?.expiresAt && (
        <div class="muted">
          The old one ends <Time at={old.expiresAt} />
        </div>
      )}
    </>
  );
}

const columns: readonly Column<ConsumerView>[] = [
  { heading: 'Consumer', kind: 'name', cell: ({ name }) => name },
  { heading: 'Last use', cell: ({ lastUsedAt }) => (lastUsedAt === null ? '–' : <Time at={lastUsedAt} />) },
  { heading: 'Key', cell: keyText },
];

/** The named clients of APIs: their keys and their traffic. */
export function ConsumersPage({ user }: PageProps): JSX.Element {
  const [search, setSearch] = useState('');
  const [changes, setChanges] = useState(0);
  const [dialog, setDialog] = useState<Dialog>();
  const { data, error } = usePoll(
    (signal) => call('consumer.list', { search, limit: shownConsumers }, signal),
    readEveryMs,
    [search, changes],
  );
  const mayChange = may(user.role, 'operator') && user.scope === undefined;
  const close = (change?: ConsumerChange) => {
    setDialog(
      change && change.keys.length + change.unconfirmed.length > 0 ? { kind: 'result', change } : undefined,
    );
    if (change) setChanges(changes + 1);
  };
  const actions: Column<ConsumerView> = {
    heading: 'Actions',
    kind: 'actions',
    cell: ({ name, keys }) =>
      keys.length > 0 && (
        <>
          <RowButton label="Rotate" subject={name} onClick={() => setDialog({ kind: 'rotate', name })} />
          <RowButton label="Revoke" subject={name} onClick={() => setDialog({ kind: 'revoke', name })} />
        </>
      ),
  };
  const add = (
    <button type="button" class="button" onClick={() => setDialog({ kind: 'create' })}>
      Create a consumer…
    </button>
  );
  return (
    <Page title="Consumers">
      <Section title="Keys" aside={mayChange && add}>
        <search class="filters">
          <input
            type="search"
            class="grow"
            aria-label="Find a consumer"
            placeholder="name, then Enter"
            spellcheck={false}
            autocomplete="off"
            onChange={(event) => setSearch(cleanText(event.currentTarget.value))}
          />
        </search>
        {error !== undefined && <ErrorNotice error={error} />}
        {data === undefined && error === undefined && <Loading what="the consumers" />}
        {data?.total === 0 && (
          <p class="empty">
            {search === ''
              ? 'There are no consumers yet. A route admits them with the rule “consumers”.'
              : `No name contains ${search}.`}
          </p>
        )}
        {data !== undefined && data.total > 0 && (
          <Table
            caption="Consumers, by name"
            columns={mayChange ? [...columns, actions] : columns}
            rows={data.consumers}
            rowKey={({ name }) => name}
          />
        )}
        {data !== undefined && data.total > data.consumers.length && (
          <p class="hint">
            Showing {data.consumers.length} of {data.total}. To list all: <code>shoal consumer ls</code>
          </p>
        )}
        {data !== undefined && data.unreached.length > 0 && (
          <p class="hint">The last uses lack those on {data.unreached.join(', ')}.</p>
        )}
      </Section>
      <TrafficPanel divisions={['consumer']} empty={<p>Charts appear with a consumer’s first request.</p>} />
      {dialog?.kind === 'create' && <CreateConsumer onClose={close} />}
      {dialog?.kind === 'rotate' && <RotateKey name={dialog.name} onClose={close} />}
      {dialog?.kind === 'revoke' && <RevokeKeys name={dialog.name} onClose={close} />}
      {dialog?.kind === 'result' && <ChangeResult change={dialog.change} onClose={() => close()} />}
    </Page>
  );
}
