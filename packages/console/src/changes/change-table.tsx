import type { RevisionView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { type Query, useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Commit } from '../ui/commit.js';
import { Link } from '../ui/link.js';
import { progressWords } from '../ui/rollout-progress.js';
import { RevisionBadge, RolloutBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';
import { UndoButton } from '../ui/undo-button.js';

/** The newest 200 revisions, live. */
export function useRevisions(): Query<readonly RevisionView[]> {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  return useQuery(
    async (signal) => (await call('revision.list', { limit: 200 }, signal)).revisions,
    [changes],
  );
}

const columns: readonly Column<RevisionView>[] = [
  {
    heading: 'Revision',
    kind: 'name',
    cell: ({ number }) => <Link to={`/revisions/${number}`}>{number}</Link>,
  },
  { heading: 'Status', kind: 'status', cell: (revision) => <Status revision={revision} /> },
  {
    heading: 'Change',
    kind: 'text',
    class: 'cell-reason',
    cell: ({ summary, reason, commit }) => (
      <>
        {summary?.text}{' '}
        {(commit || reason) && <div class="muted">{commit ? <Commit commit={commit} /> : reason}</div>}
      </>
    ),
  },
  { heading: 'Author', cell: ({ author }) => author },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'Rollout', cell: ({ number }) => <Link to={`/rollouts/${number}`}>Details</Link> },
  { heading: 'Undo', kind: 'actions', cell: (revision) => <UndoButton revision={revision} small /> },
];

/** Revisions with what they changed, how their rollout went, and Undo. */
export function ChangeTable({ revisions }: { revisions: readonly RevisionView[] }): JSX.Element {
  return (
    <Table
      caption="Changes, newest first"
      columns={columns}
      rows={revisions}
      rowKey={({ number }) => number}
    />
  );
}

function Status({ revision: { number, status } }: { revision: RevisionView }): JSX.Element {
  const rollout = useStore(cluster, (state) => state.rollouts.get(number));
  if (rollout === undefined || status !== 'rolling-out') return <RevisionBadge status={status} />;
  return (
    <>
      <RolloutBadge status={rollout.status} rollout={rollout} />{' '}
      <div class="hint">{progressWords(rollout)}</div>
    </>
  );
}
