import {
  BanGossip,
  BanStore,
  type Logger,
  type ShoalError,
  type ShutdownStack,
  version,
} from '@shoal/common';
import type { BaseConfig } from './base/config/base-config.js';
import type { Leadership } from './base/roster/leadership.js';
import type { Roster } from './base/roster/roster.js';
import { KeyStore } from './fleet/gossip-keys/key-store.js';
import { type ChainedStore, openChainedStore } from './records/audit/chained-store.js';
import type { ClusterIdentity } from './records/cluster/cluster-identity.js';
import { GossipMembership } from './records/cluster/gossip-membership.js';
import { openSealingKey } from './records/vault/sealing-key.js';

export interface GossipDeps {
  readonly config: BaseConfig;
  readonly cluster: ClusterIdentity;
  /** Undefined with the embedded store. */
  readonly roster?: Roster | undefined;
  readonly logger: Logger;
  readonly now: () => number;
}

/** What a leader's core builds on. */
export interface LeaderGossip extends ChainedStore {
  readonly membership: GossipMembership;
  readonly keyStore: KeyStore;
  readonly banStore: BanStore;
  /** The vault's key, or why it is unavailable. */
  readonly sealingKey: Buffer | ShoalError;
}

/** Continues the audit chain and joins the gossip. */
export async function openLeaderGossip(
  { config, cluster, roster, logger, now }: GossipDeps,
  { store: plain }: Leadership,
  stops: ShutdownStack,
): Promise<LeaderGossip> {
  const sealingKey = await openSealingKey(config.dataDir, plain);
  const { store, chain } = await openChainedStore(plain, sealingKey);
  stops.add('audit chain', () => store.close());
  const keyStore = await KeyStore.open(store, now());
  const banStore = new BanStore(config.dataDir, logger, now);
  await stops.start('stored bans', banStore);
  const membership = await GossipMembership.start({
    bans: new BanGossip(banStore),
    listen: config.gossip.listen,
    advertise: config.gossip.advertise,
    keys: config.gossip.encrypt ? keyStore.keys() : [],
    tags: { role: 'controller', id: cluster.id, version },
    isElected: roster !== undefined,
    store,
    logger: logger.child({ part: 'gossip' }),
  });
  stops.add('gossip', () => membership.stop());
  return { store, chain, membership, keyStore, banStore, sealingKey };
}
