import { chmod, mkdir } from 'node:fs/promises';
import { createLogger, lockDirectory, ShutdownStack, version } from '@shoal/common';
import { soleLeadership } from './base/roster/leadership.js';
import { type ControllerOptions, readControllerConfig, type StartContext } from './config.js';
import { type RunningController, startLeader } from './leader.js';
import { openProcessModules, type StoredCluster } from './process-modules.js';
import { openClusterIdentity } from './records/cluster/cluster-identity.js';
import { removeDrillCopy } from './recovery/backup/drill.js';
import { openStore } from './recovery/backup/store-copies.js';
import { undoMigration } from './upkeep/upgrade/after-rollback.js';

export type { ControllerOptions, RunningController };

/**
 * Starts a controller. The first start creates the cluster's identity.
 *
 * @throws ShoalError `invalid_input` (configuration), `failed_precondition` (data directory in use, address
 * in use, data of another cluster), `resource_exhausted` (disk full); nothing is left running then
 */
export async function startController(options: ControllerOptions = {}): Promise<RunningController> {
  const config = await readControllerConfig(options);
  const logger = options.logger ?? createLogger({ name: 'controller', level: config.log.level });
  const now = options.now ?? Date.now;
  const stops = new ShutdownStack(logger);
  try {
    const context = { config, options, logger, now };
    await openDataDirectory(context, stops);
    const etcd = config.store?.etcd;
    const running =
      etcd === undefined
        ? await startSoleController(context, stops)
        : await (await import('./etcd-controller.js')).startEtcdController(context, etcd, stops);
    const { addresses, firstRunUrl } = running;
    const { id: clusterId, name: clusterName } = running.cluster;
    logger.info(
      {
        version,
        clusterId,
        clusterName,
        leader: running.roster?.leader()?.name,
        ...addresses,
        ...(firstRunUrl === undefined ? {} : { firstRunUrl }),
      },
      'controller started',
    );
    return running;
  } catch (error) {
    await stops.stop();
    throw error;
  }
}

async function startSoleController(context: StartContext, stops: ShutdownStack): Promise<RunningController> {
  const stored = await openEmbeddedStore(context, stops);
  const modules = await openProcessModules({ ...context, ...stored }, stops);
  const leading = await startLeader(modules, soleLeadership(stored.store), stops);
  return {
    ...leading,
    config: context.config,
    cluster: stored.cluster,
    isLeading: true,
    stop: () => stops.stop(),
  };
}

/** Creates and locks the data directory. */
async function openDataDirectory({ config }: StartContext, stops: ShutdownStack): Promise<void> {
  await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
  const lock = await lockDirectory(config.dataDir);
  stops.add('lock', () => lock.release());
  await chmod(config.dataDir, 0o700);
  await removeDrillCopy(config.dataDir);
}

/** Opens the store in the data directory. The first start creates the cluster's identity. */
async function openEmbeddedStore(
  { config, logger, now }: StartContext,
  stops: ShutdownStack,
): Promise<StoredCluster> {
  await undoMigration(config.dataDir, logger, now());
  const store = await openStore(config.dataDir, logger, now());
  stops.add('store', () => store.close());
  return { store, cluster: await openClusterIdentity(store, config.cluster.name, now()) };
}
