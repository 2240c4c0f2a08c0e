import { chmod, mkdir } from 'node:fs/promises';
import { type Logger, lockDirectory, type Parts, version } from '@shoal/common';
import { type ChainedStore, openChainedStore } from './audit/chained-store.js';
import { openStore } from './backup/store-copies.js';
import { type ClusterIdentity, openClusterIdentity } from './cluster/cluster-identity.js';
import { GossipMembership } from './cluster/gossip-membership.js';
import { hostsOf, ServerCertificate } from './cluster/server-certificate.js';
import type { ControllerConfig } from './config.js';
import { KeyStore } from './gossip-keys/key-store.js';
import { undoMigration } from './upgrade/after-rollback.js';
import { openSealingKey } from './vault/sealing-key.js';

/** What the rest of the controller builds on. */
export interface Foundation extends ChainedStore {
  readonly cluster: ClusterIdentity;
  readonly membership: GossipMembership;
  readonly certificate: ServerCertificate;
  readonly keyStore: KeyStore;
}

/** Opens the data directory, store, identity, gossip and certificate. */
export async function openFoundation(
  config: ControllerConfig,
  logger: Logger,
  now: () => number,
  stops: Parts,
): Promise<Foundation> {
  await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
  const lock = await lockDirectory(config.dataDir);
  stops.add('lock', () => lock.release());
  await chmod(config.dataDir, 0o700);
  await undoMigration(config.dataDir, logger, now());
  const plain = await openStore(config.dataDir, logger, now());
  stops.add('store', () => plain.close());
  const { store, chain } = await openChainedStore(plain, await openSealingKey(config.dataDir, plain));
  stops.add('audit chain', () => store.close());
  const cluster = await openClusterIdentity(store, config.cluster.name, now());
  const keyStore = await KeyStore.open(store, now());
  const membership = await GossipMembership.start({
    listen: config.gossip.listen,
    advertise: config.gossip.advertise,
    keys: config.gossip.encrypt ? keyStore.keys() : [],
    tags: { role: 'controller', id: cluster.id, version },
    store,
    logger: logger.child({ part: 'gossip' }),
  });
  stops.add('gossip', () => membership.stop());
  const { publicUrl } = config.http;
  const certificate = await ServerCertificate.issue({
    authority: cluster.authority,
    hosts: hostsOf(
      [config.grpc.listen, config.http.listen],
      [
        ...config.grpc.advertise,
        ...config.http.advertise,
        ...(publicUrl === undefined ? [] : [new URL(publicUrl).host]),
      ],
    ),
    ttlMs: config.certificateTtlMs,
    now,
    logger,
  });
  stops.add('certificate', () => certificate.stop());
  return { store, chain, cluster, membership, certificate, keyStore };
}
