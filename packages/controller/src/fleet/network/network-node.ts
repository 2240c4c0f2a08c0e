import { type NetworkState__Output, type NodeWithAddress, normalHost, parseAddress } from '@shoal/common';
import type { NodeDirectory } from '../nodes/node-directory.js';

/** What is known about a node's part in the network. */
export interface NetworkNode extends NodeWithAddress {
  readonly address: string;
  /** Of its gossip; 0: unknown. */
  readonly port: number;
  readonly isConnected: boolean;
  /** Its agent can set up a tunnel. */
  readonly isAble: boolean;
  /** Its last report. Undefined: it has never connected, or its agent is outdated. */
  readonly state: NetworkState__Output | undefined;
}

export type NetworkNodes = Pick<
  NodeDirectory,
  'places' | 'reportedAddress' | 'connection' | 'facts' | 'network'
>;

/** Sorted by name. An address that isn't known is empty. */
export function networkNodes(nodes: NetworkNodes): NetworkNode[] {
  return nodes.places().map(({ name, site, labels }) => {
    const { host, port } = addressOf(nodes.reportedAddress(name));
    return {
      ...{ name, site, ...(labels && { labels }), address: normalHost(host), port },
      isConnected: nodes.connection(name) !== null,
      isAble: nodes.facts(name)['firewall'] !== undefined,
      state: nodes.network(name),
    };
  });
}

function addressOf(reported = ''): { host: string; port: number } {
  try {
    return parseAddress(reported, 0);
  } catch {
    return { host: '', port: 0 };
  }
}
