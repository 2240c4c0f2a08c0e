import type { SignedDocument__Output } from '@shoal/common';
import type { OpenProblem } from '../host/open-problem.js';
import { enrollUntilDone } from '../trust/enroll/enroll.js';
import { clearPendingKey, pendingKey } from '../trust/enroll/pending-key.js';
import { clearRemovedMark } from '../trust/enroll/removed-mark.js';
import type { ClusterOptions } from './options.js';

/**
 * Enrolls this node, however long it takes. Resolves when its identity is saved, with its first lease.
 * Rejects when `signal` aborts. `problem`: holds the reason until then.
 */
export async function enrollNode(
  { config, cluster, logger, identity, backoff }: ClusterOptions,
  problem: OpenProblem,
  signal: AbortSignal,
): Promise<SignedDocument__Output | null> {
  const { dataDir, node } = config;
  logger.info({ controller: cluster.controller, node: node.name }, 'enrolling');
  const enrolled = await enrollUntilDone({
    node,
    cluster,
    logger,
    signal,
    key: () => pendingKey(dataDir),
    keep: (received) => identity.accept(received),
    problem,
    backoff: backoff(),
  });
  await clearPendingKey(dataDir);
  await clearRemovedMark(dataDir);
  logger.info({ cluster: enrolled.identity.clusterName, node: enrolled.identity.node }, 'enrolled');
  return enrolled.lease;
}
