import type { EtcdMemberView, ListedController } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { formatBytes } from '../../data/lib/format.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const pollMs = 5000;

const looks: Readonly<Record<string, Look>> = {
  leader: look('good', 'check', 'leader', 'Makes all changes'),
  follower: look('quiet', 'check', 'follower', 'Can take over from the leader'),
  standby: look('warn', 'pause', 'standby', 'Another controller manages the cluster'),
  waiting: look('warn', 'pause', 'waiting', 'Hasn’t taken the cluster over yet'),
  offline: look('bad', 'alert', 'offline', 'Stopped or unreachable'),
};

const shared: readonly Column<ListedController | EtcdMemberView>[] = [
  {
    heading: 'Role',
    kind: 'status',
    cell: ({ role }) => <Badge shown={looks[role] ?? look('warn', 'alert', role, 'etcd is unavailable')} />,
  },
  { heading: 'Version', cell: ({ version }) => version ?? '–' },
];

const controllerColumns: readonly Column<ListedController>[] = [
  { heading: 'Controller', kind: 'name', cell: ({ name }) => name },
  ...shared,
  { heading: 'Started', cell: ({ startedAt }) => <Time at={startedAt} /> },
  { heading: 'Host', cell: ({ host }) => host },
  { heading: 'Addresses', cell: ({ addresses }) => addresses.join(', ') },
];

const etcdColumns: readonly Column<EtcdMemberView>[] = [
  { heading: 'Endpoint', kind: 'name', cell: ({ endpoint }) => endpoint },
  ...shared,
  {
    heading: 'Size',
    cell: ({ sizeBytes }) => (sizeBytes === null ? '–' : formatBytes(sizeBytes)),
  },
];

const actionsColumn: Column<ListedController> = {
  heading: 'Actions',
  kind: 'actions',
  cell: ({ name, role }) => (
    <>
      {role === 'follower' && (
        <DialogButton
          label="Hand over"
          subject={`to ${name}`}
          submit={() => call('controller.step-down', { to: name })}
        >
          <p>{name} becomes the leader. Changes wait for a few seconds, and services keep running.</p>
        </DialogButton>
      )}{' '}
      {role !== 'leader' && (
        <DialogButton
          label="Remove"
          subject={name}
          submit={() => call('controller.remove', { name, force: role === 'offline' })}
        >
          <p>
            {role === 'offline'
              ? `${name} is offline, so the logs and metrics that it holds will be lost. To keep them, start it first.`
              : `The leader copies the logs and metrics of ${name}, which then stops being a controller.`}
          </p>
        </DialogButton>
      )}
    </>
  ),
};

/** The controllers, and the members of their etcd. */
export function ControllersPanel({ mayChange }: { mayChange: boolean }): JSX.Element {
  const { data, error } = usePoll((signal) => call('controller.list', {}, signal), pollMs, []);
  return (
    <>
      <Section title="Controllers" class="maintenance">
        {error !== undefined && <ErrorNotice error={error} />}
        {data !== undefined && (
          <Table
            caption="Controllers"
            columns={
              mayChange && data.store === 'etcd' ? [...controllerColumns, actionsColumn] : controllerColumns
            }
            rows={data.controllers}
            rowKey={({ name }) => name}
          />
        )}
        {data?.store === 'embedded' && (
          <p class="muted">
            This controller keeps the cluster’s data on its own disk. Several controllers need etcd:{' '}
            <code>shoal controller migrate --to etcd</code>
          </p>
        )}
        {data?.store === 'etcd' && (
          <p class="muted">
            To add one, run <code>shoal controller token</code>, then <code>shoal controller add</code> on the
            new host.
          </p>
        )}
      </Section>
      {data !== undefined && data.etcd.length > 0 && (
        <Section title="etcd" class="maintenance">
          <Table
            caption="Members of etcd"
            columns={etcdColumns}
            rows={data.etcd}
            rowKey={({ endpoint }) => endpoint}
          />
        </Section>
      )}
    </>
  );
}
