import type { JSX } from 'preact';
import { ChangeTable, useRevisions } from '../changes/change-table.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';

/** All changes, newest first. */
export function RevisionsPage({ user }: PageProps): JSX.Element {
  const { data, error } = useRevisions();
  const apply = (
    <Link to="/apply" class="button primary">
      Apply a change
    </Link>
  );
  return (
    <Page title="Revisions" actions={may(user.role, 'operator') && apply}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the revisions" />}
      {data?.length === 0 && (
        <p class="empty">
          No revisions yet. To create the first one, <Link to="/apply">apply a spec</Link> here or run{' '}
          <code>shoal apply cluster.yaml</code>.
        </p>
      )}
      {data !== undefined && data.length > 0 && <ChangeTable revisions={data} />}
    </Page>
  );
}
