import { createNotice } from '@shoal/common';
import type { LeadershipGuard } from '../../base/roster/leadership.js';
import type { GossipMembership } from '../../records/cluster/gossip-membership.js';
import type { PauseReasons } from '../nodes/pause-reasons.js';
import type { Takeover } from './takeover.js';

const code = 'controller-read-only';

interface Paused {
  readonly holds: PauseReasons;
  readonly membership: Pick<GossipMembership, 'suspend'>;
  readonly takeover: Pick<Takeover, 'role'>;
}

/**
 * While another controller may lead, work waits, and the gossip name `controller` is left to that one. After the
 * returned function is called, nothing is resumed.
 */
export function pauseOnLapse(permit: LeadershipGuard, { holds, membership, takeover }: Paused): () => void {
  let isStopping = false;
  permit.onChange((lapse) => {
    if (isStopping && lapse === undefined) return;
    membership.suspend(lapse !== undefined || takeover.role === 'standby');
    if (lapse === undefined) return holds.release(code);
    const notice = createNotice({
      code,
      severity: 'critical',
      subject: { kind: 'controller', name: '' },
      text: "Changes and rollouts wait, because the leader can't renew its lease in etcd. Services keep running",
      actions: [{ code: 'check-etcd', text: 'Check etcd', command: 'shoal controller ls', link: null }],
    });
    holds.set({ notice, allows: [], pause: lapse });
  });
  return () => {
    isStopping = true;
  };
}
