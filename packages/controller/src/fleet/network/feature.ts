import type { NetworkOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { ClusterNetwork, type ClusterNetworkDeps, networkKey } from './cluster-network.js';

export interface OperationDeps {
  readonly network: Pick<ClusterNetwork, 'view'>;
}

const operations: Rows<NetworkOperations, OperationDeps> = {
  'network.get': {
    summary: 'Show whether traffic between nodes is encrypted, and what is exposed',
    role: 'viewer',
    http: { method: 'GET', path: '/network' },
    run: (_input, { parts }) => parts.network.view(),
  },
};

/** The tunnel between nodes, and what strangers can see or reach. */
export const network = feature({
  name: 'network',
  storeKeys: [networkKey],
  operations,
  open(deps: ClusterNetworkDeps) {
    const network = new ClusterNetwork(deps);
    return { parts: { network }, running: network, notices: () => network.notices() };
  },
});
