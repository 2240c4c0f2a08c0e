import { forNode, longestSecret, openWithKey, type SealedSecret__Output } from '@shoal/common';
import type { NodeIdentity } from '../enroll/stored-identity.js';
import type { SecretValue } from './secret-store.js';

/** Most secrets that a node accepts at once, and longest encrypted value in bytes. */
const mostSecrets = 1000;
const longestSealed = longestSecret + 1024;

/**
 * Decrypts secrets that the controller encrypted for this node. Throws `permission_denied` if one was
 * altered, or is for another node, key, name or version.
 */
export function openSealed(
  sealed: readonly SealedSecret__Output[],
  identity: Pick<NodeIdentity, 'clusterId' | 'node' | 'keyPem'>,
): SecretValue[] {
  const { clusterId, node, keyPem } = identity;
  return sealed.slice(0, mostSecrets).map(({ name, version, sealed: bytes }) => {
    const what = `the value of secret "${name}" that the controller sent`;
    const value = openWithKey(
      bytes.subarray(0, longestSealed),
      keyPem,
      forNode(clusterId, node, name, version),
      what,
    );
    return { name, version, value };
  });
}
