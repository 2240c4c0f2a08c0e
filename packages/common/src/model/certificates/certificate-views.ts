import type { Base64, Integer, Timestamp } from '../../base/numbers.js';
import type { AcmeView } from './acme-views.js';

/** A file with certificates or a key: PEM, DER, PKCS#12 or PKCS#7. */
export type CertificateFile = {
  /** For error messages. @minLength 1 @maxLength 1000 */
  readonly name: string;
  /** As base64. @writeOnly */
  readonly content: Base64;
};

/** One certificate of a chain. */
export interface CertificateDetails {
  readonly subject: string;
  readonly issuer: string;
  /** In hex. */
  readonly serial: string;
  /** SHA-256, in hex. */
  readonly fingerprint: string;
  /** Such as `ECDSA P-256` or `RSA 2048`. */
  readonly keyType: string;
  readonly notBefore: Timestamp;
  readonly notAfter: Timestamp;
}

/** A service that uses a certificate. */
export interface CertificateUse {
  readonly service: string;
  readonly nodes: readonly string[];
}

/** What a node that uses a certificate has reported. */
export interface CertificateNodeView {
  readonly node: string;
  /** `current`: its services use the newest version. `pending`: not yet. `failed`: they refused it. */
  readonly state: 'current' | 'pending' | 'failed' | 'offline';
  /** When the version in use expires, in ms since the epoch; null: unknown. */
  readonly notAfter: Timestamp | null;
  /** Why it failed; otherwise empty. */
  readonly problem: string;
}

/** A certificate that services can use as `{ certificate: NAME }`. It never contains the key. */
export interface CertificateView {
  readonly name: string;
  /** `cluster`: each node has its own, from the cluster's CA. */
  readonly source: 'imported' | 'acme' | 'cluster';
  /** The host names and IP addresses that it is valid for. */
  readonly hosts: readonly string[];
  /** Changes with each renewal. */
  readonly version: string;
  readonly issuer: string;
  /** When it expires, in ms since the epoch. For `cluster`, the earliest of all nodes; null: no node has one. */
  readonly notAfter: Timestamp | null;
  /** Only for `cluster`: the lifetime of each node's certificate. */
  readonly days?: Integer;
  /** The certificate itself, then its issuers. Empty for `cluster`. */
  readonly chain: readonly CertificateDetails[];
  /** Set if browsers refuse one of the chain's keys. */
  readonly warning?: string;
  readonly updatedAt: Timestamp;
  readonly updatedBy: string;
  readonly usedBy: readonly CertificateUse[];
  readonly nodes: readonly CertificateNodeView[];
  /** Null unless it is ordered by ACME. */
  readonly acme: AcmeView | null;
  /** Only from `certificate.get`: it has a previous version that hasn't expired. */
  readonly canRestore?: boolean;
}
