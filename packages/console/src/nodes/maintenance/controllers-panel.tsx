import type { EtcdMemberView, ListedController } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { formatBytes } from '../../data/lib/format.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const pollMs = 5000;

const looks: Readonly<Record<string, Look>> = {
  leader: look('good', 'check', 'leader', 'Makes all changes'),
  follower: look('quiet', 'check', 'follower', 'Can take over from the leader'),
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

/** The controllers of a cluster on etcd, and etcd's members. */
export function ControllersPanel(): JSX.Element {
  const { data, error } = usePoll((signal) => call('controller.list', {}, signal), pollMs, []);
  return (
    <>
      <Section title="Controllers" class="maintenance">
        {error !== undefined && <ErrorNotice error={error} />}
        {data !== undefined && (
          <Table
            caption="Controllers"
            columns={controllerColumns}
            rows={data.controllers}
            rowKey={({ name }) => name}
          />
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
