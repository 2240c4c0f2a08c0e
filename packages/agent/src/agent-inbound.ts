import { type InboundPort, type ListedNode, manifestInbound, withNetworkInbound } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';

/**
 * Who must reach which ports of this host's services. The newest manifest counts too, because a firewall may be why it
 * was rolled back. `address`: this node's.
 */
export async function agentInbound(
  { node, converger, membership }: AgentModules,
  address: string,
): Promise<InboundPort[]> {
  const { nodes: list = new Map<string, ListedNode>(), network } = membership.pool.nodeList;
  const others = [...list]
    .filter(([name]) => name !== node.name)
    .map(([name, { site, labels, host }]) => ({ name, site, labels, address: host }));
  const own = { name: node.name, site: node.site, labels: list.get(node.name)?.labels, address };
  const manifests = [...new Set([converger.inForce().manifest, converger.newestOffered])];
  const needs = await Promise.all(manifests.flatMap((one) => (one ? manifestInbound(one, own, others) : [])));
  return withNetworkInbound(needs.flat(), node.name, list, network);
}
