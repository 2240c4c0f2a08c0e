import type { Registry } from 'prom-client';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import type { GossipKeys } from './gossip-keys.js';

/** Without the fingerprint as a label, because each new key would leave a series behind. */
export function addGossipKeyMetrics(registry: Registry, gossipKeys: Pick<GossipKeys, 'view'>): void {
  const rotation = () => gossipKeys.view().rotation;
  const primary = () => gossipKeys.view().keys.find(({ state }) => state === 'primary');
  addGauge(
    registry,
    'shoal_gossip_key_created_timestamp_seconds',
    'When the primary gossip key was created; 0: gossip is not encrypted.',
    () => (primary()?.createdAt ?? 0) / 1000,
  );
  addGauge(
    registry,
    'shoal_gossip_key_members',
    'Members that encrypt with the primary gossip key.',
    () => primary()?.usedBy ?? 0,
  );
  addGauge(
    registry,
    'shoal_gossip_key_rotations',
    'Rotations of the gossip key so far.',
    () => rotation()?.id ?? 0,
  );
  addGauge(
    registry,
    'shoal_gossip_key_waiting_for',
    'Members that the rotation of the gossip key is waiting for; 0: none, or no rotation is in progress.',
    () => {
      const running = rotation();
      return running === null || running.endedAt !== null ? 0 : running.members - running.ready;
    },
  );
}
