import { readableToken } from '../trust/enroll/configured-token.js';
import { clearPendingKey } from '../trust/enroll/pending-key.js';
import { isRemovedWithToken, writeRemovedMark } from '../trust/enroll/removed-mark.js';
import type { Connection } from './connection.js';
import type { ClusterOptions } from './options.js';

/**
 * Whether the controller removed this node earlier, which is logged with what to do: it can only return with
 * another join token.
 */
export async function isStillRemoved({ config, cluster, logger }: ClusterOptions): Promise<boolean> {
  const token = await readableToken(cluster);
  const isRemoved = await isRemovedWithToken(config.dataDir, token?.id ?? '');
  if (isRemoved) {
    logger.warn(
      { hint: 'to add it again, configure a new join token (`shoal token create`) and restart the agent' },
      'this node was removed from its cluster; services keep running, but are no longer managed',
    );
  }
  return isRemoved;
}

/**
 * The controller removed this node: closes the connection, and deletes everything that belonged to the
 * cluster. Services keep running.
 */
export async function leaveCluster(options: ClusterOptions, connection: Connection): Promise<void> {
  const { config, cluster, identity, lease, logger, telemetry } = options;
  const { clusterId, clusterName } = identity.enrolled;
  // The node was removed while it was standalone, and only learns it now. Its token may allow it to return.
  const mayReturn = identity.hasReturned && !connection.hasConnected;
  const hint = mayReturn ? { hint: 'restart the agent to enroll again with the join token' } : {};
  logger.warn({ cluster: clusterName, ...hint }, 'the controller removed this node; services keep running');
  if (options.hostNames.isOn) options.membership.leaveWith({ removed: '1' });
  const steps = [
    async () => {
      const token = mayReturn ? undefined : await readableToken(cluster);
      await writeRemovedMark(config.dataDir, { clusterId, tokenId: token?.id ?? '' });
      // If the removal can't be recorded, the node keeps its identity and is removed again after a restart.
      await identity.remove();
    },
    () => connection.close(),
    () => clearPendingKey(config.dataDir),
    () => options.hostNames.clear(),
    () => connection.checkpoint.delete(),
    () => telemetry.delete(),
    () => lease.forget(),
  ];
  for (const step of steps) {
    await step().catch((error: unknown) => {
      logger.error({ err: error }, 'leaving the cluster failed in part');
    });
  }
}
