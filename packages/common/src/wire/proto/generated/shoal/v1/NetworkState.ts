// Original file: shoal/v1/link.proto

import type { TunnelFailure as _shoal_v1_TunnelFailure, TunnelFailure__Output as _shoal_v1_TunnelFailure__Output } from '../../shoal/v1/TunnelFailure.js';

/**
 * A node's part in the network between nodes.
 */
export interface NetworkState {
  /**
   * Of the `NetworkPlan` (packages/common) that is in force on the host.
   */
  'phase'?: (string);
  'serial'?: (number);
  /**
   * Its public key for the tunnel, in Base64. Empty: it has no tunnel.
   */
  'key'?: (string);
  /**
   * `kernel` or `wireguard-go`. Empty: it has no tunnel.
   */
  'implementation'?: (string);
  /**
   * Its address in a private network, if it announces another one.
   */
  'privateHost'?: (string);
  /**
   * A router forwards the announced address to that one, port by port.
   */
  'isTranslated'?: (boolean);
  /**
   * How many nodes answered their last probe through the tunnel.
   */
  'reached'?: (number);
  /**
   * Some of the living nodes that didn't.
   */
  'failures'?: (_shoal_v1_TunnelFailure)[];
  /**
   * Why the plan isn't in force, for people. Empty: it is, or is being applied.
   */
  'problem'?: (string);
}

/**
 * A node's part in the network between nodes.
 */
export interface NetworkState__Output {
  /**
   * Of the `NetworkPlan` (packages/common) that is in force on the host.
   */
  'phase': (string);
  'serial': (number);
  /**
   * Its public key for the tunnel, in Base64. Empty: it has no tunnel.
   */
  'key': (string);
  /**
   * `kernel` or `wireguard-go`. Empty: it has no tunnel.
   */
  'implementation': (string);
  /**
   * Its address in a private network, if it announces another one.
   */
  'privateHost': (string);
  /**
   * A router forwards the announced address to that one, port by port.
   */
  'isTranslated': (boolean);
  /**
   * How many nodes answered their last probe through the tunnel.
   */
  'reached': (number);
  /**
   * Some of the living nodes that didn't.
   */
  'failures': (_shoal_v1_TunnelFailure__Output)[];
  /**
   * Why the plan isn't in force, for people. Empty: it is, or is being applied.
   */
  'problem': (string);
}
