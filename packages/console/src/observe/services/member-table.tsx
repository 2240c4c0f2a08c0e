import type { ServiceMember, ServiceView } from '@shoal/common';
import { replicationText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { formatNumber, formatPercent, withFullStop } from '../../data/lib/format.js';
import { compareNames } from '../../data/lib/names.js';
import { logsPath, nodePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { type Column, LongTable } from '../../ui/table.js';
import { Lasting } from '../../ui/text.js';
import { trafficColumns } from '../traffic/traffic-table.js';
import { MemberBadge } from './badges.js';

const urgency: readonly ServiceMember['state'][] = [
  'offline',
  'unhealthy',
  'missing',
  'stopped',
  'draining',
  'serving',
];

function isWell({ state, reason }: ServiceMember): boolean {
  return state === 'serving' && reason === '';
}

/** Members that don't serve first, then those with errors, then by name. */
function sorted(members: readonly ServiceMember[]): readonly ServiceMember[] {
  return members.toSorted(
    (a, b) =>
      urgency.indexOf(a.state) - urgency.indexOf(b.state) ||
      Number(isWell(a)) - Number(isWell(b)) ||
      compareNames(a.node, b.node),
  );
}

/** The connections that load balancers have open to a node. null: unknown. */
function connectionsTo(node: string, { name, backends }: ServiceView): number | null {
  const known = backends.flatMap((backend) =>
    backend.node === node && backend.balancer !== name && backend.connections !== null
      ? [backend.connections]
      : [],
  );
  return known.length === 0 ? null : known.reduce((sum, number) => sum + number, 0);
}

const reason: Column<ServiceMember> = {
  heading: 'Reason',
  class: (member) => (isWell(member) ? 'cell-none' : ''),
  cell: (member) => <Reason member={member} />,
};

const replication: Column<ServiceMember> = {
  heading: 'Replication',
  cell: (member) => replicationText(member) || <span class="muted">unknown</span>,
};

/** The nodes of a service: their state and why, and their part of the traffic. */
export function MemberTable({ service }: { service: ServiceView }): JSX.Element {
  const total = service.nodes.reduce((sum, { traffic }) => sum + traffic.requests, 0);
  const hasSites = new Set(service.nodes.map(({ site }) => site)).size > 1;
  const columns: readonly Column<ServiceMember>[] = [
    {
      heading: 'Status',
      kind: 'status',
      cell: (member) => <MemberBadge member={member} />,
    },
    { heading: 'Node', kind: 'name', cell: ({ node }) => <Link to={nodePath(node)}>{node}</Link> },
    ...(hasSites ? [{ heading: 'Location', cell: ({ site }: ServiceMember) => site }] : []),
    ...(service.nodes.some((member) => replicationText(member) !== '') ? [replication] : []),
    ...(service.nodes.every(isWell) ? [] : [reason]),
    {
      heading: 'Share',
      title: 'Share of the service’s requests',
      kind: 'number',
      cell: ({ traffic }) =>
        service.hasTraffic && total > 0 ? formatPercent(traffic.requests / total) : '–',
    },
    ...trafficColumns<ServiceMember>(({ traffic }) => (service.hasTraffic ? traffic : null), {
      isShort: true,
    }),
    {
      heading: 'Connections',
      title: 'Open connections from load balancers',
      kind: 'number',
      cell: ({ node }) => {
        const connections = connectionsTo(node, service);
        return connections === null ? <span class="muted">–</span> : formatNumber(connections);
      },
    },
    {
      heading: 'Logs',
      kind: 'actions',
      cell: ({ node }) => (
        <Link to={logsPath(service.name, node)}>
          Logs<span class="visually-hidden"> of {node}</span>
        </Link>
      ),
    },
  ];
  return (
    <LongTable
      caption={`Nodes of ${service.name}`}
      columns={columns}
      rows={sorted(service.nodes)}
      rowKey={({ node }) => node}
      nodeOf={({ node }) => node}
    />
  );
}

function Reason({ member }: { member: ServiceMember }): JSX.Element {
  if (isWell(member)) return <span class="muted">–</span>;
  const { reason, since, state } = member;
  return (
    <span>
      {reason === '' ? 'Unknown.' : withFullStop(reason)}
      {since !== null && state !== 'serving' && (
        <span class="hint">
          {' '}
          <Lasting since={since} />
        </span>
      )}
    </span>
  );
}
