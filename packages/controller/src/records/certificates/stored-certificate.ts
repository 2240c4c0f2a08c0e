import type { CertificateDetails } from '@shoal/common';

/** What all versions have. Times are in ms since the epoch. */
interface Version {
  readonly name: string;
  /** Random, 16 hex digits. */
  readonly version: string;
  /** The host names and IP addresses that it is valid for. */
  readonly hosts: readonly string[];
  readonly updatedAt: number;
  readonly updatedBy: string;
}

/** A version whose chain and key the controller has. */
export interface KeptCertificate extends Version {
  readonly source: 'imported' | 'acme';
  /** PEM: the certificate, then its issuers. */
  readonly chain: string;
  /** One for each certificate of the chain. */
  readonly details: readonly CertificateDetails[];
  readonly notBefore: number;
  readonly notAfter: number;
  /** The key as PEM, encrypted for this name and version, as base64. */
  readonly sealedKey: string;
}

/** A version for which each node gets its own certificate from the cluster's CA. */
export interface ClusterCertificate extends Version {
  readonly source: 'cluster';
  /** The lifetime of each node's certificate. */
  readonly days: number;
  /** Whether a user gave `days`. Absent: no. */
  readonly isLifetimeChosen?: boolean;
  readonly notAfter: null;
}

/** The newest version of a certificate, key `certificates/<name>`. */
export type StoredCertificate = KeptCertificate | ClusterCertificate;

/** A new version. `by`: who made it. `chain` and `key` are PEM. */
export type NewCertificate =
  | NewClusterCertificate
  | {
      readonly name: string;
      readonly by: string;
      readonly source: 'imported' | 'acme';
      readonly chain: string;
      readonly key: string;
      /** Default: those in the certificate. */
      readonly hosts?: readonly string[];
    };

/** A new version from the cluster's CA. */
export interface NewClusterCertificate
  extends Pick<ClusterCertificate, 'name' | 'source' | 'hosts' | 'days' | 'isLifetimeChosen'> {
  readonly by: string;
}

/** A version with its key, both as PEM. */
export interface OpenedCertificate {
  readonly version: string;
  readonly chain: string;
  readonly key: string;
}
