// Original file: shoal/v1/link.proto

import type { CertificateInUse as _shoal_v1_CertificateInUse, CertificateInUse__Output as _shoal_v1_CertificateInUse__Output } from '../../shoal/v1/CertificateInUse.js';
import type { KeySetInUse as _shoal_v1_KeySetInUse, KeySetInUse__Output as _shoal_v1_KeySetInUse__Output } from '../../shoal/v1/KeySetInUse.js';

/**
 * What a node's services use of the last `CertificateSupply`.
 */
export interface SupplyReport {
  'certificates'?: (_shoal_v1_CertificateInUse)[];
  /**
   * `challengesDigest` (packages/common) of the challenges that all of its services that use them answer. Empty: none.
   */
  'challenges'?: (string);
  'keySets'?: (_shoal_v1_KeySetInUse)[];
  /**
   * Replicated services that run with a certificate from the cluster's CA that lacks their peer name.
   */
  'withoutIdentity'?: (string)[];
}

/**
 * What a node's services use of the last `CertificateSupply`.
 */
export interface SupplyReport__Output {
  'certificates': (_shoal_v1_CertificateInUse__Output)[];
  /**
   * `challengesDigest` (packages/common) of the challenges that all of its services that use them answer. Empty: none.
   */
  'challenges': (string);
  'keySets': (_shoal_v1_KeySetInUse__Output)[];
  /**
   * Replicated services that run with a certificate from the cluster's CA that lacks their peer name.
   */
  'withoutIdentity': (string)[];
}
