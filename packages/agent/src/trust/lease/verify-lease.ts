import { type Lease, ShoalError, type SignedDocument__Output, verifyDocument } from '@shoal/common';

/** Whose leases are valid: the cluster's key, the cluster and the node. */
export interface LeaseTrust {
  readonly manifestPublicKeyPem: string;
  readonly clusterId: string;
  readonly node: string;
  /** After a rename, the stored lease has this name until the next one arrives. */
  readonly formerNode?: string;
}

/**
 * Verifies a signed lease. Throws `permission_denied` for another signature, cluster or node, and
 * `invalid_input` for an unsupported format.
 */
export function verifyLease(document: SignedDocument__Output, trust: LeaseTrust): Lease {
  const lease = verifyDocument<Lease>(document, trust.manifestPublicKeyPem, 'lease');
  if (lease.format !== 2) {
    const message = `the lease has format ${String(lease.format)}, this agent supports format 2`;
    throw new ShoalError('lease-format-unknown', message, { hint: 'upgrade the agent' });
  }
  if (
    lease.clusterId !== trust.clusterId ||
    ![trust.node, trust.formerNode ?? trust.node].includes(lease.node)
  ) {
    throw new ShoalError(
      'lease-other-node',
      `the lease is for node ${lease.node} of cluster ${lease.clusterId}, but this is node ${trust.node} of cluster ${trust.clusterId}`,
    );
  }
  return lease;
}
