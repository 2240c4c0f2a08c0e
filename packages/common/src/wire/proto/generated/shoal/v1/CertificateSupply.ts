// Original file: shoal/v1/link.proto

import type { SuppliedCertificate as _shoal_v1_SuppliedCertificate, SuppliedCertificate__Output as _shoal_v1_SuppliedCertificate__Output } from '../../shoal/v1/SuppliedCertificate.js';
import type { Challenges as _shoal_v1_Challenges, Challenges__Output as _shoal_v1_Challenges__Output } from '../../shoal/v1/Challenges.js';
import type { SuppliedKeySet as _shoal_v1_SuppliedKeySet, SuppliedKeySet__Output as _shoal_v1_SuppliedKeySet__Output } from '../../shoal/v1/SuppliedKeySet.js';
import type { ServiceIdentity as _shoal_v1_ServiceIdentity, ServiceIdentity__Output as _shoal_v1_ServiceIdentity__Output } from '../../shoal/v1/ServiceIdentity.js';

/**
 * All certificates that a node's services refer to. It replaces the previous supply.
 */
export interface CertificateSupply {
  'certificates'?: (_shoal_v1_SuppliedCertificate)[];
  /**
   * The certificate of the cluster's CA for services, as PEM. Empty: keep the known one.
   */
  'caPem'?: (string);
  /**
   * Absent: keep the known ones.
   */
  'challenges'?: (_shoal_v1_Challenges | null);
  'keySets'?: (_shoal_v1_SuppliedKeySet)[];
  /**
   * That CA's list of revoked certificates, as PEM. Empty: keep the known one.
   */
  'crlPem'?: (string);
  'identities'?: (_shoal_v1_ServiceIdentity)[];
  '_challenges'?: "challenges";
}

/**
 * All certificates that a node's services refer to. It replaces the previous supply.
 */
export interface CertificateSupply__Output {
  'certificates': (_shoal_v1_SuppliedCertificate__Output)[];
  /**
   * The certificate of the cluster's CA for services, as PEM. Empty: keep the known one.
   */
  'caPem': (string);
  /**
   * Absent: keep the known ones.
   */
  'challenges'?: (_shoal_v1_Challenges__Output | null);
  'keySets': (_shoal_v1_SuppliedKeySet__Output)[];
  /**
   * That CA's list of revoked certificates, as PEM. Empty: keep the known one.
   */
  'crlPem': (string);
  'identities': (_shoal_v1_ServiceIdentity__Output)[];
  '_challenges'?: "challenges";
}
