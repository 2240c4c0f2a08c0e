import { randomBytes, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ShutdownStack } from '@shoal/common';
import { readIfExists, ShoalError, sealKeyBytes, writeFileAtomic } from '@shoal/common';
import type { EtcdSettings } from './base/config/store-settings.js';
import { checkPrefix, claimPrefix, EtcdClient, EtcdStore } from './base/etcd/index.js';
import { placeFile } from './base/roster/roster.js';
import { getJson } from './base/store/json.js';
import { keys } from './base/store/keys.js';
import type { Store } from './base/store/store.js';
import type { StartContext } from './config.js';
import { type ClusterIdentity, openClusterIdentity } from './records/cluster/cluster-identity.js';
import { keyFile, readKey, writeKey } from './records/vault/sealing-key.js';
import { prepareDirectoryForEtcd, refuseMovedStore } from './recovery/backup/shared-store.js';
import { migrateStore, thisProgram } from './recovery/migrations/migrate-store.js';

/** Problems that go away without a change of the configuration. */
const passing: readonly string[] = [
  'etcd-unreachable',
  'etcd-no-quorum',
  'etcd-full',
  'etcd-certificate-expired',
  'etcd-access-denied',
  'etcd-write-unknown',
];
const retryMs = 1000;
const remindMs = 60_000;

/** The content of `placeFile`. */
interface Place {
  readonly id: string;
  /** Null while this directory creates a new cluster. */
  readonly clusterId: string | null;
}

/** This controller's cluster in etcd. */
export interface JoinedCluster {
  /** See `Member.id`. */
  readonly id: string;
  readonly client: EtcdClient;
  readonly store: Store;
  readonly cluster: ClusterIdentity;
  /** Throws unless etcd still has this cluster. */
  checkCluster(): Promise<void>;
}

async function readPlace(path: string): Promise<Place | undefined> {
  const text = await readIfExists(path);
  if (text === undefined) return undefined;
  try {
    const { id, clusterId } = JSON.parse(text) as Place;
    if (typeof id === 'string' && clusterId !== undefined) return { id, clusterId };
  } catch {
    // Reported below.
  }
  throw new ShoalError('controller-file-damaged', `${path} is damaged`, {
    hint: 'Delete it. The next start writes a new one.',
  });
}

/** Repeats a step of the start until etcd is usable, or the signal aborts. */
export async function waitForEtcd<T>(
  { logger, options: { signal } }: StartContext,
  step: () => Promise<T>,
): Promise<T> {
  let logged = { reason: '', at: 0 };
  for (;;) {
    try {
      return await step();
    } catch (thrown) {
      const { reason, message, hint } = ShoalError.from(thrown);
      if (!passing.includes(reason)) throw thrown;
      if (reason !== logged.reason || performance.now() - logged.at > remindMs) {
        logger.error({ reason, hint }, `waiting for etcd: ${message}`);
        logged = { reason, at: performance.now() };
      }
    }
    await delay(retryMs, undefined, { signal });
  }
}

/** `expected`: the cluster's id, if it is known. */
async function requireCluster(client: EtcdClient, store: Store, expected: string | undefined): Promise<void> {
  await checkPrefix(client);
  await refuseMovedStore(store);
  const found = (await getJson<Pick<ClusterIdentity, 'id'>>(store, keys.cluster))?.value.id;
  if (found !== undefined && found === (expected ?? found)) return;
  const what = found === undefined ? 'no cluster' : `another cluster (${found})`;
  throw new ShoalError(
    'etcd-cluster-missing',
    `This controller belongs to a cluster, but etcd has ${what} under ${client.keys.prefix}`,
    {
      hint: 'Check store.etcd. If etcd has lost its data, use "shoal restore". A new cluster needs an empty data directory.',
    },
  );
}

/**
 * Finds this controller's cluster, and waits while etcd is unavailable. It creates a cluster only if both the data
 * directory and the prefix in etcd are empty.
 *
 * @throws ShoalError `store-not-migrated`, `etcd-cluster-missing`, `etcd-prefix-taken`, `secrets-key-missing`
 */
export async function joinCluster(
  context: StartContext,
  settings: EtcdSettings,
  stops: ShutdownStack,
): Promise<JoinedCluster> {
  const { config, options, now } = context;
  await prepareDirectoryForEtcd(config.dataDir);
  const [placePath, keyPath] = [join(config.dataDir, placeFile), join(config.dataDir, keyFile)];
  const [place, found] = [await readPlace(placePath), await readKey(keyPath)];
  if (ShoalError.is(found)) throw found;
  const isNew = place === undefined ? found === undefined : place.clusterId === null;
  if (found === undefined && !isNew)
    throw new ShoalError('secrets-key-missing', `${keyPath} is missing`, {
      hint: 'Copy it from another controller.',
    });
  const [id, key] = [place?.id ?? randomUUID(), found ?? randomBytes(sealKeyBytes)];
  const keepPlace = (clusterId: string | null) =>
    writeFileAtomic(placePath, `${JSON.stringify({ id, clusterId })}\n`);
  const client = await EtcdClient.open(settings, key);
  stops.add('etcd', () => client.close());
  return waitForEtcd(context, async () => {
    const isClaimed = await checkPrefix(client, {
      timeoutMs: 4000,
      ...(options.signal && { signal: options.signal }),
    });
    if (isNew && !isClaimed) {
      await keepPlace(null);
      await writeKey(keyPath, key);
      await claimPrefix(client);
    }
    const store = await EtcdStore.open(client);
    if (isNew) await migrateStore(store, thisProgram, async () => undefined);
    else await requireCluster(client, store, place?.clusterId ?? undefined);
    const cluster = await openClusterIdentity(store, config.cluster.name, now());
    if (place?.clusterId !== cluster.id) await keepPlace(cluster.id);
    return { id, client, store, cluster, checkCluster: () => requireCluster(client, store, cluster.id) };
  });
}
