import { diskSpace, isReadOnly } from '@shoal/common';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Membership } from '../../records/cluster/membership.js';
import { controllerName } from '../../records/cluster/node-record.js';

interface Sources {
  readonly config: { readonly dataDir: string };
  readonly membership: Membership;
  readonly nodes: Nodes;
  readonly now: () => number;
}

/** The present conditions of the controller's host and of all connected nodes. */
export function hostConditions({ config: { dataDir }, membership, nodes, now }: Sources): HostCondition[] {
  const tcpOnly = membership.stats()?.tcpOnly ?? [];
  const readOnly = isReadOnly(dataDir) && { readOnly: dataDir };
  return [
    { name: controllerName, aheadMs: 0, dataDir, disk: diskSpace(dataDir), tcpOnly, ...readOnly },
    ...nodes.hosts.conditions(now()),
  ];
}
