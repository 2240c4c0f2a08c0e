import type { JoinToken, Logger } from '@shoal/common';
import type { NodeIdentity } from '../trust/enroll/stored-identity.js';

/** Logs which settings of agent.yaml have no effect, because the node is already enrolled. */
export function warnOfUnusedSettings(
  identity: NodeIdentity,
  configured: { readonly name: string; readonly token: JoinToken | undefined },
  logger: Logger,
): void {
  const { clusterId, clusterName, node } = identity;
  if (configured.token !== undefined && configured.token.clusterId !== clusterId) {
    const hint = `to move the node, run \`shoal node rm ${node}\` in its present cluster, then restart the agent`;
    logger.error({ hint }, `the join token is for another cluster; this node belongs to ${clusterName}`);
  }
  if (configured.name !== node && identity.formerNode === undefined) {
    logger.warn(
      { configured: configured.name, name: node },
      'the node was enrolled under another name than node.name and keeps that name',
    );
  }
}
