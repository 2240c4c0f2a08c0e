import type { Logger, SerialQueue } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import type { SpecChanges } from '../../changes/spec-changes.js';
import type { ClusterNetwork } from '../../fleet/network/cluster-network.js';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import type { Maintenance } from '../maintenance/maintenance.js';

/** What changing the names and addresses of nodes needs. */
export interface NamesDeps {
  readonly store: Store;
  readonly nodes: Nodes;
  readonly network: Pick<ClusterNetwork, 'plan' | 'listing' | 'onChange'>;
  readonly targets: Pick<Targets, 'load'>;
  readonly drains: Pick<DrainRequests, 'load'>;
  readonly membership: Pick<Membership, 'member'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'running' | 'changes' | 'onCommit'>;
  readonly specChanges: Pick<SpecChanges, 'amend'>;
  readonly maintenance: Pick<Maintenance, 'checkNoRun'>;
  readonly timeline: Pick<Timeline, 'add'>;
  /** Shared with commits and rollouts. */
  readonly queue: SerialQueue;
  /** The cluster's key for manifests. */
  readonly privateKeyPem: string;
  readonly logger: Logger;
}
