// Original file: shoal/v1/link.proto

import type { KeptCheckpoint as _shoal_v1_KeptCheckpoint, KeptCheckpoint__Output as _shoal_v1_KeptCheckpoint__Output } from '../../shoal/v1/KeptCheckpoint.js';
import type { Long } from '@grpc/proto-loader';

export interface Hello {
  /**
   * Major and minor version decide what the controller sends: see `upgradeNeeded` in packages/common.
   */
  'agentVersion'?: (string);
  /**
   * Random per start of the agent's process.
   */
  'instanceId'?: (string);
  /**
   * `linux`, `debian 12`, kernel, architecture, number of cores, memory in bytes, host name: facts for people and templates.
   */
  'facts'?: ({[key: string]: string});
  'site'?: (string);
  /**
   * Address (host:port) at which this node's gossip can be reached.
   */
  'gossipAddress'?: (string);
  /**
   * Serial of the last lease that this node took of this cluster: the next one is to be above it. 0: none yet.
   */
  'leaseSerial'?: (number | string | Long);
  /**
   * What it has kept of `ControllerMessage.checkpoint`.
   */
  'checkpoint'?: (_shoal_v1_KeptCheckpoint | null);
  /**
   * The newest `ControllerMessage.claim` that this node knows. It shows a former controller that it was replaced.
   */
  'claim'?: (string);
  '_claim'?: "claim";
}

export interface Hello__Output {
  /**
   * Major and minor version decide what the controller sends: see `upgradeNeeded` in packages/common.
   */
  'agentVersion': (string);
  /**
   * Random per start of the agent's process.
   */
  'instanceId': (string);
  /**
   * `linux`, `debian 12`, kernel, architecture, number of cores, memory in bytes, host name: facts for people and templates.
   */
  'facts': ({[key: string]: string});
  'site': (string);
  /**
   * Address (host:port) at which this node's gossip can be reached.
   */
  'gossipAddress': (string);
  /**
   * Serial of the last lease that this node took of this cluster: the next one is to be above it. 0: none yet.
   */
  'leaseSerial': (number);
  /**
   * What it has kept of `ControllerMessage.checkpoint`.
   */
  'checkpoint': (_shoal_v1_KeptCheckpoint__Output | null);
  /**
   * The newest `ControllerMessage.claim` that this node knows. It shows a former controller that it was replaced.
   */
  'claim'?: (string);
  '_claim'?: "claim";
}
