import type { Logger } from '@shoal/common';
import type { SpecChanges } from '../changes/spec-changes.js';
import type { Membership } from '../cluster/membership.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import type { Manifests } from '../manifests/manifests.js';
import type { Revisions } from '../manifests/revisions.js';
import type { DrainRequests } from '../nodes/drain-requests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Targets } from '../nodes/targets.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { SerialQueue } from '../store/serial-queue.js';
import type { Store } from '../store/store.js';
import type { Timeline } from '../timeline/timeline.js';

/** What changing the names and addresses of nodes needs. */
export interface NamesComponents {
  readonly store: Store;
  readonly nodes: Nodes;
  readonly targets: Pick<Targets, 'load'>;
  readonly drains: Pick<DrainRequests, 'load'>;
  readonly membership: Pick<Membership, 'member'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest' | 'onCommit'>;
  readonly specChanges: Pick<SpecChanges, 'amend'>;
  readonly maintenance: Pick<Maintenance, 'checkNoRun'>;
  readonly timeline: Pick<Timeline, 'add'>;
  /** Shared with commits and rollouts. */
  readonly queue: SerialQueue;
  /** The cluster's key for manifests. */
  readonly privateKeyPem: string;
  readonly logger: Logger;
}
