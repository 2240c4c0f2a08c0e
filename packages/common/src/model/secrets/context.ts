import type { SealContext } from './seal.js';

/** The context for encrypting a secret at rest: its version and the store that keeps it. */
export function atRest(store: 'controller' | 'agent', name: string, version: string): SealContext {
  return ['shoal secret at rest', store, name, version];
}

/** The context for encrypting a secret in transit: its version, the cluster and the node. */
export function forNode(clusterId: string, node: string, name: string, version: string): SealContext {
  return ['shoal secret for a node', clusterId, node, name, version];
}

/** Like `forNode`, for the key of a certificate. */
export function keyForNode(clusterId: string, node: string, name: string, version: string): SealContext {
  return ['shoal certificate for a node', clusterId, node, name, version];
}

/** The context of a set of signing keys that is sent to a node. */
export function keySetForNode(clusterId: string, node: string, name: string, version: string): SealContext {
  return ['shoal signing keys for a node', clusterId, node, name, version];
}
