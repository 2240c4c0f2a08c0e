import { diskSpace } from '@shoal/common';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Membership } from '../../records/cluster/membership.js';
import { controllerName } from '../../records/cluster/node-record.js';

/** The present conditions of the controller's host and of all connected nodes. */
export function hostConditions(
  dataDir: string,
  membership: Pick<Membership, 'stats'>,
  nodes: Pick<Nodes, 'hosts'>,
  now: number,
): HostCondition[] {
  const tcpOnly = membership.stats()?.tcpOnly ?? [];
  return [
    { name: controllerName, aheadMs: 0, dataDir, disk: diskSpace(dataDir), tcpOnly },
    ...nodes.hosts.conditions(now),
  ];
}
