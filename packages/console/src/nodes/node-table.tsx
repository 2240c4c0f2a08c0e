import type { NodeView } from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import type { NodeGroup } from '../data/lib/node-list.js';
import { usePoll } from '../data/lib/use-poll.js';
import { nodePath } from '../data/state/router.js';
import { Lease, useLeaseProblem } from '../license/license-badge.js';
import { Link } from '../ui/link.js';
import { DrainMark, DriftMark, NodeBadge, WordBadge } from '../ui/status.js';
import { type Column, GroupedTable } from '../ui/table.js';
import { Time } from '../ui/text.js';
import { usageColumns } from './usage-columns.js';

const first: readonly Column<NodeView>[] = [
  {
    heading: 'Status',
    kind: 'status',
    cell: (node) => (
      <>
        <NodeBadge status={nodeVerdict(node)} /> <DriftMark node={node} /> <DrainMark node={node} />
      </>
    ),
  },
  { heading: 'Node', kind: 'name', cell: ({ name }) => <Link to={nodePath(name)}>{name}</Link> },
  { heading: 'Address', cell: ({ address }) => address.replace(/^\[|\]?:\d+$/g, '') || '–' },
  { heading: 'Location', cell: ({ site }) => site },
  { heading: 'Revision', cell: (node) => <RevisionCell node={node} /> },
  {
    heading: 'Services',
    class: 'cell-services',
    cell: (node) => <Services node={node} />,
  },
];

const lease: Column<NodeView> = {
  heading: 'Lease',
  title: 'The node’s license lease',
  cell: (node) => <Lease node={node} />,
};

const lastSeen: Column<NodeView> = {
  heading: 'Last seen',
  cell: ({ connected, lastSeenAt }) =>
    connected ? (
      <span title="Connected to the controller">connected</span>
    ) : (
      <Time at={lastSeenAt} none="never" />
    ),
};

const samplesEveryMs = 10_000;

/** One row per node, or one card on narrow screens. */
export function NodeTable({ groups }: { groups: readonly NodeGroup[] }): JSX.Element {
  const { data } = usePoll((signal) => call('stat.latest', { hostOnly: true }, signal), samplesEveryMs, []);
  const hasLeaseProblem = useLeaseProblem();
  const columns = useMemo(
    () => [...first, ...usageColumns(data?.nodes ?? []), ...(hasLeaseProblem ? [lease] : []), lastSeen],
    [data, hasLeaseProblem],
  );
  return (
    <GroupedTable
      caption="Nodes of the cluster"
      columns={columns}
      groups={groups}
      rowKey={({ name }) => name}
      nodeOf={({ name }) => name}
    />
  );
}

function RevisionCell({ node }: { node: NodeView }): JSX.Element {
  const running = node.running?.revision;
  const desired = node.desired?.revision;
  if (running === undefined && desired === undefined) return <span class="muted">–</span>;
  if (running === desired || desired === undefined) return <>{running}</>;
  return (
    <span
      title={`Runs ${running === undefined ? 'nothing' : `revision ${running}`}, should run revision ${desired}`}
    >
      {running ?? '–'} → {desired}
    </span>
  );
}

/** The state of each service. For an offline node, the last known states. */
function Services({ node: { services, connected, failing } }: { node: NodeView }): JSX.Element {
  if (services.length === 0) return <span class="muted">none</span>;
  return (
    <ul class="inline-list">
      {services.map(({ service, health, process, detail }) => {
        const reported = health === 'unknown' ? process : health;
        const state = failing?.includes(service) ? 'failing' : reported;
        return (
          <li key={service}>
            {service}
            <WordBadge word={state} title={detail || state} stale={!connected} />
          </li>
        );
      })}
    </ul>
  );
}
