import type { CanaryView, NodesTraffic, RolloutView, TrafficFigures } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { nodePath, servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { type Column, Table } from '../../ui/table.js';
import { type ComparedNode, compareNodes } from './compare-nodes.js';
import { trafficColumns } from './traffic-table.js';

const everyMs = 2_000;
const active: ReadonlySet<RolloutView['status']> = new Set(['running', 'paused', 'awaiting-promotion']);

/** During a rollout: the traffic of changed nodes beside that of the others. */
export function CanaryTraffic({ rollout }: { rollout: RolloutView }): JSX.Element | null {
  const isActive = active.has(rollout.status) && rollout.nodes.some(({ status }) => status === 'pending');
  if (!isActive) return null;
  return rollout.strategy === 'canary' ? <Canary rollout={rollout} /> : <Comparison rollout={rollout} />;
}

/** While only the canary runs the revision: the services that change. Later, all traffic of each node. */
function Canary({ rollout }: { rollout: RolloutView }): JSX.Element | null {
  const { revision } = rollout;
  const { data } = usePoll((signal) => call('rollout.get', { revision }, signal), everyMs, [revision]);
  if (data === undefined) return null;
  const { canary } = data;
  if (canary === undefined || canary.services.length === 0) return <Comparison rollout={rollout} />;
  return <CanaryTable canary={canary} revision={revision} />;
}

interface CanaryRow {
  readonly service: string;
  readonly isCanary: boolean;
  readonly traffic: NodesTraffic;
}

function CanaryTable({ canary, revision }: { canary: CanaryView; revision: number }): JSX.Element {
  const columns: readonly Column<CanaryRow>[] = [
    {
      heading: 'Nodes',
      kind: 'name',
      cell: ({ isCanary, traffic: { nodes } }) =>
        isCanary ? `Canary, revision ${revision}` : count(nodes, 'other node'),
    },
    { heading: 'Service', cell: ({ service }) => <Link to={servicePath(service)}>{service}</Link> },
    ...trafficColumns<CanaryRow>(({ traffic }) => traffic, { rate: { title: 'Requests per second' } }),
  ];
  return (
    <Titled title="Traffic since the canary changed">
      <Table
        caption="Traffic of the canary and of other nodes"
        columns={columns}
        rows={canary.services.flatMap(({ service, canary: changed, others }) => [
          { service, isCanary: true, traffic: changed },
          { service, isCanary: false, traffic: others },
        ])}
        rowKey={({ service, isCanary }) => `${service} ${isCanary}`}
      />
    </Titled>
  );
}

function Titled({ title, children }: { title: string; children: JSX.Element }): JSX.Element {
  return (
    <section aria-labelledby="canary-traffic">
      <h2 id="canary-traffic" class="table-title">
        {title}
      </h2>
      {children}
    </section>
  );
}

function Comparison({ rollout }: { rollout: RolloutView }): JSX.Element | null {
  const { revision, nodes, startedAt } = rollout;
  const { data } = usePoll(
    (signal) => call('traffic.query', { by: 'node', since: startedAt, points: 15, limit: 200 }, signal),
    everyMs,
    [startedAt],
  );
  const rows = data === undefined ? [] : compareNodes(nodes, data.groups);
  if (!rows.some(({ isChanged }) => isChanged) || !rows.some(({ isChanged }) => !isChanged)) return null;
  const columns: readonly Column<ComparedNode>[] = [
    { heading: 'Node', kind: 'name', cell: ({ node }) => <Link to={nodePath(node)}>{node}</Link> },
    {
      heading: 'Runs',
      cell: ({ isChanged, previous }) => {
        if (isChanged) return <strong>revision {revision}</strong>;
        return previous === 0 ? 'nothing yet' : `revision ${previous}`;
      },
    },
    ...trafficColumns<ComparedNode>(({ traffic }): TrafficFigures => traffic, {
      rate: { title: 'Requests per second' },
    }),
  ];
  return (
    <Titled title="Traffic since the rollout started">
      <Table
        caption="Traffic of changed and other nodes"
        columns={columns}
        rows={rows}
        rowKey={({ node }) => node}
      />
    </Titled>
  );
}
