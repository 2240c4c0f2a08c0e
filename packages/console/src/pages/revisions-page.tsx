import type { RevisionView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { RevisionBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Hash, Time } from '../ui/text.js';

const limit = 200;

/** All revisions, newest first. */
export function RevisionsPage({ user }: PageProps): JSX.Element {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  const { data, error } = useQuery((signal) => call('revision.list', { limit }, signal), [changes]);
  const mayApply = may(user.role, 'operator');
  return (
    <Page
      title="Revisions"
      {...(mayApply
        ? {
            actions: (
              <Link to="/apply" class="button primary">
                Apply a change
              </Link>
            ),
          }
        : {})}
    >
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the revisions" />}
      {data !== undefined && data.revisions.length === 0 && (
        <p class="empty">
          No revisions yet. To create the first one, <Link to="/apply">apply a spec</Link> here or run{' '}
          <code>shoal apply cluster.yaml</code>.
        </p>
      )}
      {data !== undefined && data.revisions.length > 0 && (
        <Table
          caption="Revisions of the spec, newest first"
          columns={columns}
          rows={data.revisions}
          rowKey={({ number }) => number}
        />
      )}
    </Page>
  );
}

const columns: readonly Column<RevisionView>[] = [
  {
    heading: 'Revision',
    kind: 'name',
    cell: ({ number }) => <Link to={`/revisions/${number}`}>{number}</Link>,
  },
  { heading: 'Status', kind: 'status', cell: ({ status }) => <RevisionBadge status={status} /> },
  { heading: 'Author', cell: ({ author }) => author },
  {
    heading: 'Reason',
    class: 'cell-reason',
    cell: ({ reason }) => (reason === '' ? <span class="muted">none</span> : reason),
  },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'Spec', cell: ({ specHash }) => <Hash hash={specHash} /> },
];
