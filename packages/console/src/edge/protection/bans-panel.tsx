import type { Ban } from '@shoal/common';
import { cleanText, escapeInvisible } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { absoluteTime } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';
import { RowButton } from '../../ui/row-button.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { AddBan } from './add-ban.js';

const shownBans = 200;
const readEveryMs = 5000;

const columns: readonly Column<Ban>[] = [
  { heading: 'Network', kind: 'name', cell: ({ network }) => <code>{network}</code> },
  { heading: 'Since', cell: ({ decidedAt }) => <Time at={decidedAt} /> },
  { heading: 'Until', cell: ({ until }) => absoluteTime(until) },
  { heading: 'By', cell: ({ by }) => escapeInvisible(by) },
  { heading: 'Reason', cell: ({ reason }) => escapeInvisible(reason) },
];

/** Lists, adds and removes bans. */
export function BansPanel({ mayChange }: { mayChange: boolean }): JSX.Element {
  const [network, setNetwork] = useState('');
  const [changes, setChanges] = useState(0);
  const [dialog, setDialog] = useState<'add' | Ban>();
  const { data, error } = usePoll(
    (signal) => call('ban.list', { limit: shownBans, ...(network === '' ? {} : { network }) }, signal),
    readEveryMs,
    [network, changes],
  );
  const close = (isChanged: boolean) => {
    setDialog(undefined);
    if (isChanged) setChanges(changes + 1);
  };
  const actions: Column<Ban> = {
    heading: 'Actions',
    kind: 'actions',
    cell: (ban) => <RowButton label="Remove" subject={ban.network} onClick={() => setDialog(ban)} />,
  };
  const add = (
    <button type="button" class="button" onClick={() => setDialog('add')}>
      Ban clients…
    </button>
  );
  return (
    <Section title="Bans" aside={mayChange && add}>
      {data?.enforcedBy.length === 0 && (
        <Notice tone="warn" title="Bans have no effect yet">
          <p>
            Add a service with the blueprint <code>blocklist</code> to the nodes of your load balancers.
          </p>
        </Notice>
      )}
      <search class="filters">
        <input
          type="search"
          class="grow"
          aria-label="Find the bans of an address"
          placeholder="address or network, then Enter"
          spellcheck={false}
          autocomplete="off"
          onChange={(event) => setNetwork(cleanText(event.currentTarget.value))}
        />
      </search>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the bans" />}
      {error === undefined && data?.total === 0 && (
        <p class="empty">{network === '' ? 'Nobody is banned.' : `${network} isn’t banned.`}</p>
      )}
      {error === undefined && data !== undefined && data.total > 0 && (
        <Table
          caption="Bans, the newest first"
          columns={mayChange ? [...columns, actions] : columns}
          rows={data.bans}
          rowKey={(ban) => ban.network}
        />
      )}
      {data !== undefined && data.total > data.bans.length && (
        <p class="hint">
          Showing the newest {data.bans.length} of {data.total}. To list all: <code>shoal ban ls</code>
        </p>
      )}
      {dialog === 'add' && <AddBan onClose={close} />}
      {typeof dialog === 'object' && <RemoveBan ban={dialog} onClose={close} />}
    </Section>
  );
}

function RemoveBan({ ban, onClose }: { ban: Ban; onClose: (isRemoved: boolean) => void }): JSX.Element {
  const remove = async () => {
    await call('ban.remove', { networks: [ban.network] });
    onClose(true);
  };
  return (
    <RemovalDialog title={`Remove the ban of ${ban.network}?`} remove={remove} onClose={() => onClose(false)}>
      <p>
        Load balancers let it in again within seconds.
        {ban.isAutomatic && ' It can be banned again if it continues.'}
      </p>
    </RemovalDialog>
  );
}
