import type { RolloutView } from '@shoal/common';
import { strategyWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { duration } from '../data/lib/time.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { progressWords } from '../ui/rollout-progress.js';
import { RolloutBadge } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

/** Each rollout in the list comes with all its nodes, so large clusters ask for fewer. */
function listLength(nodes: number): number {
  return nodes > 1000 ? 20 : 200;
}

/** The newest rollouts, live. */
export function RolloutsPage(_: PageProps): JSX.Element {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  const live = useStore(cluster, (state) => state.rollouts);
  const limit = useStore(cluster, (state) => listLength(state.nodes.size));
  const { data, error } = useQuery((signal) => call('rollout.list', { limit }, signal), [changes, limit]);
  const rollouts = useMemo(() => {
    const all = new Map((data?.rollouts ?? []).map((rollout) => [rollout.revision, rollout]));
    for (const rollout of live.values()) all.set(rollout.revision, rollout);
    return [...all.values()].sort((a, b) => b.revision - a.revision);
  }, [data, live]);
  return (
    <Page title="Rollouts">
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the rollouts" />}
      {data !== undefined && rollouts.length === 0 && (
        <p class="empty">
          No rollouts yet. To start one, <Link to="/apply">apply a change</Link>.
        </p>
      )}
      {rollouts.length > 0 && (
        <Table
          caption="Rollouts, newest first"
          columns={columns}
          rows={rollouts}
          rowKey={({ revision }) => revision}
        />
      )}
    </Page>
  );
}

const columns: readonly Column<RolloutView>[] = [
  {
    heading: 'Revision',
    kind: 'name',
    cell: ({ revision }) => <Link to={`/rollouts/${revision}`}>{revision}</Link>,
  },
  {
    heading: 'Status',
    kind: 'status',
    cell: (rollout) => <RolloutBadge status={rollout.status} rollout={rollout} />,
  },
  { heading: 'From', cell: ({ from }) => (from === 0 ? 'nothing' : from) },
  { heading: 'Strategy', cell: ({ strategy, batches }) => strategyWords(strategy, batches) },
  { heading: 'Nodes', cell: progressWords },
  { heading: 'Started', cell: ({ startedAt }) => <Time at={startedAt} /> },
  {
    heading: 'Duration',
    cell: ({ startedAt, endedAt }) => (endedAt === null ? '–' : duration(endedAt - startedAt)),
  },
];
