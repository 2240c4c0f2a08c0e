import { diskSpace } from '@shoal/common';
import type { Membership } from '../cluster/membership.js';
import { controllerName } from '../cluster/node-record.js';
import type { HostCondition } from '../nodes/host-reports.js';
import type { Nodes } from '../nodes/nodes.js';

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
