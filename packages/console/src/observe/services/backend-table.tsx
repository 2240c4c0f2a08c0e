import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { formatNumber } from '../../data/lib/format.js';
import { visibleText } from '../../data/lib/names.js';
import { nodePath, servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { type Column, Table } from '../../ui/table.js';
import { trafficColumns } from '../traffic/traffic-table.js';
import { BackendBadge } from './badges.js';
import type { BackendGroup } from './group-backends.js';

const state: Column<BackendGroup> = {
  heading: 'Status',
  kind: 'status',
  cell: (group) => <BackendBadge state={group.state} isFailing={group.isFailing} />,
};

const address: Column<BackendGroup> = {
  heading: 'Backend',
  kind: 'name',
  cell: ({ address: shown, node, seenBy }) => (
    <>
      {node === null ? <bdi>{visibleText(shown)}</bdi> : <Link to={nodePath(node)}>{node}</Link>}
      <span class="hint">
        {node !== null && ` ${shown}`}
        {seenBy.length > 0 && ` only according to ${listed(seenBy, 3)}`}
      </span>
    </>
  ),
};

const balancer: Column<BackendGroup> = {
  heading: 'Seen by',
  cell: ({ balancer: name }) => <Link to={servicePath(name)}>{name}</Link>,
};

const service: Column<BackendGroup> = {
  heading: 'Service',
  cell: ({ services, node }) =>
    services.length === 0 ? (
      <span class="muted">{node === null ? 'outside the cluster' : '–'}</span>
    ) : (
      <ul class="inline-list">
        {services.map((name) => (
          <li key={name}>
            <Link to={servicePath(name)}>{name}</Link>
          </li>
        ))}
      </ul>
    ),
};

const connections: Column<BackendGroup> = {
  heading: 'Connections',
  title: 'Open connections to it',
  kind: 'number',
  cell: (group) =>
    group.connections === null ? <span class="muted">–</span> : formatNumber(group.connections),
};

const figures = trafficColumns<BackendGroup>(({ traffic }) => traffic, { isShort: true });

interface BackendTableProps {
  readonly caption: string;
  readonly backends: readonly BackendGroup[];
  /** Adds a column with the load balancer. */
  readonly withBalancer?: boolean;
}

/** Servers as load balancers see them. */
export function BackendTable({ caption, backends, withBalancer = false }: BackendTableProps): JSX.Element {
  return (
    <Table
      caption={caption}
      columns={[
        state,
        address,
        withBalancer ? balancer : service,
        ...figures,
        ...(backends.some((group) => group.connections !== null) ? [connections] : []),
      ]}
      rows={backends}
      rowKey={(group) => `${group.balancer} ${group.address}`}
    />
  );
}
