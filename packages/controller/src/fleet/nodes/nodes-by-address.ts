import { type NodeView, parseAddress } from '@shoal/common';

/** Finds the node with the address of a server behind a load balancer, host:port. */
export type NodeAt = (address: string) => string | undefined;

function hostOf(address: string): string | undefined {
  try {
    return parseAddress(address, 0).host;
  } catch {
    return undefined;
  }
}

/** Nodes are found by the host of their gossip address. */
export function nodesByAddress(nodes: readonly Pick<NodeView, 'name' | 'address'>[]): NodeAt {
  let names: Map<string | undefined, string> | undefined;
  return (address) => {
    // Most callers need no name while everything works.
    names ??= new Map(nodes.map((node) => [hostOf(node.address), node.name]));
    const host = hostOf(address);
    return host === undefined ? undefined : names.get(host);
  };
}
