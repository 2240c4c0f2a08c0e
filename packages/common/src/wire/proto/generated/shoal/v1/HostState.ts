// Original file: shoal/v1/link.proto

import type { Naming as _shoal_v1_Naming, Naming__Output as _shoal_v1_Naming__Output } from '../../shoal/v1/Naming.js';
import type { LogBacklog as _shoal_v1_LogBacklog, LogBacklog__Output as _shoal_v1_LogBacklog__Output } from '../../shoal/v1/LogBacklog.js';
import type { NetworkState as _shoal_v1_NetworkState, NetworkState__Output as _shoal_v1_NetworkState__Output } from '../../shoal/v1/NetworkState.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What the agent needs from its host.
 */
export interface HostState {
  /**
   * The node's clock, milliseconds since the epoch.
   */
  'clockMs'?: (number | string | Long);
  /**
   * The agent's data directory, and the space of its file system. A total of 0: unknown.
   */
  'dataDir'?: (string);
  'totalBytes'?: (number | string | Long);
  'freeBytes'?: (number | string | Long);
  /**
   * Gossip members that answer this node over TCP, but not over UDP.
   */
  'tcpOnly'?: (string)[];
  'naming'?: (_shoal_v1_Naming | null);
  /**
   * Digest of the `NodeList` that the node has; empty: none.
   */
  'nodeList'?: (string);
  /**
   * Where its gossip can be reached now. It replaces `Hello.gossip_address`, in which a name may not be resolved yet.
   */
  'gossipAddress'?: (string);
  /**
   * What was wrong with the agent's own files at its start, for people.
   */
  'damagedFiles'?: (string)[];
  'logs'?: (_shoal_v1_LogBacklog | null);
  /**
   * A directory that the agent must write to, but whose file system is read-only.
   */
  'readOnly'?: (string);
  /**
   * Network mounts that services need, and whose server doesn't answer.
   */
  'hungMounts'?: (string)[];
  'network'?: (_shoal_v1_NetworkState | null);
  /**
   * A `FirewallState` (packages/common) as JSON. Absent: the agent may not change its host's firewall.
   */
  'firewallJson'?: (string);
  '_naming'?: "naming";
  '_nodeList'?: "nodeList";
  '_gossipAddress'?: "gossipAddress";
  '_readOnly'?: "readOnly";
  '_logs'?: "logs";
  '_network'?: "network";
  '_firewallJson'?: "firewallJson";
}

/**
 * What the agent needs from its host.
 */
export interface HostState__Output {
  /**
   * The node's clock, milliseconds since the epoch.
   */
  'clockMs': (number);
  /**
   * The agent's data directory, and the space of its file system. A total of 0: unknown.
   */
  'dataDir': (string);
  'totalBytes': (number);
  'freeBytes': (number);
  /**
   * Gossip members that answer this node over TCP, but not over UDP.
   */
  'tcpOnly': (string)[];
  'naming'?: (_shoal_v1_Naming__Output | null);
  /**
   * Digest of the `NodeList` that the node has; empty: none.
   */
  'nodeList'?: (string);
  /**
   * Where its gossip can be reached now. It replaces `Hello.gossip_address`, in which a name may not be resolved yet.
   */
  'gossipAddress'?: (string);
  /**
   * What was wrong with the agent's own files at its start, for people.
   */
  'damagedFiles': (string)[];
  'logs'?: (_shoal_v1_LogBacklog__Output | null);
  /**
   * A directory that the agent must write to, but whose file system is read-only.
   */
  'readOnly'?: (string);
  /**
   * Network mounts that services need, and whose server doesn't answer.
   */
  'hungMounts': (string)[];
  'network'?: (_shoal_v1_NetworkState__Output | null);
  /**
   * A `FirewallState` (packages/common) as JSON. Absent: the agent may not change its host's firewall.
   */
  'firewallJson'?: (string);
  '_naming'?: "naming";
  '_nodeList'?: "nodeList";
  '_gossipAddress'?: "gossipAddress";
  '_readOnly'?: "readOnly";
  '_logs'?: "logs";
  '_network'?: "network";
  '_firewallJson'?: "firewallJson";
}
