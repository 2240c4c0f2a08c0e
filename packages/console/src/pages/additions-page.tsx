import type { AdditionSummary } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import type { PageProps } from '../data/state/session.js';
import { HostsForm } from '../nodes/additions/hosts-form.js';
import { additionLooks } from '../nodes/additions/looks.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Page, Section } from '../ui/page.js';
import { Badge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

const columns: readonly Column<AdditionSummary>[] = [
  { heading: 'Addition', kind: 'name', cell: ({ id }) => <Link to={`/additions/${id}`}>Addition {id}</Link> },
  { heading: 'State', kind: 'status', cell: ({ state }) => <Badge shown={additionLooks[state]} /> },
  { heading: 'Hosts', cell: ({ names }) => listed(names, 3) },
  { heading: 'Added', cell: ({ added, names }) => `${added} of ${names.length}` },
  { heading: 'Started', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
];

/** The form for new hosts, and the latest additions. */
export function AdditionsPage({ user }: PageProps): JSX.Element {
  if (user.role !== 'admin') return <OnlyAdmins />;
  return (
    <Page title="Add hosts">
      <p class="lead muted">
        The controller checks the hosts over SSH, and then installs the agent. The SSH user must be root, or
        be allowed to use sudo. For hosts behind a jump host, use <code>shoal host add</code>.
      </p>
      <Section title="New hosts">
        <HostsForm />
      </Section>
      <LatestAdditions />
    </Page>
  );
}

/** Replaces the pages of additions for other roles. Their repeated requests would fill the audit log. */
export function OnlyAdmins(): JSX.Element {
  return (
    <Page title="Add hosts">
      <p class="empty">Only admins can add hosts and see additions.</p>
    </Page>
  );
}

function LatestAdditions(): JSX.Element | null {
  const { data, error } = usePoll((signal) => call('addition.list', {}, signal), 5000, []);
  if (error !== undefined) return <ErrorNotice error={error} />;
  if (data === undefined || data.additions.length === 0) return null;
  return (
    <Table
      caption="Additions, newest first"
      columns={columns}
      rows={data.additions}
      rowKey={({ id }) => id}
    />
  );
}
