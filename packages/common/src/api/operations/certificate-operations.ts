import type { Integer } from '../../base/numbers.js';
import type { CertificateFile, CertificateView } from '../../model/certificates/certificate-views.js';
import type { NoInput, VersionBase } from './inputs.js';

/** @pattern {@link secretNamePattern} @expected a certificate name: 1 to 63 characters from a-z, 0-9, '-', '.' and '_', starting with a letter or digit */
export type CertificateName = string;

/** @pattern ^([*][.])?[A-Za-z0-9:_][A-Za-z0-9.:_-]{0,250}$ @expected a host name (international names as xn--) or an IP address */
type Host = string;

/** Certificates that services use as `{ certificate: NAME }`. No operation returns a key. */
export interface CertificateOperations {
  'certificate.list': { input: NoInput; output: { certificates: readonly CertificateView[] } };
  'certificate.get': { input: { name: CertificateName }; output: CertificateView };
  /** The certificate of the cluster's CA for services, as PEM. */
  'certificate.ca': { input: NoInput; output: { pem: string } };
  /** Extends the cluster's CA and the one for services to ten years from now. Their keys stay the same. */
  'certificate.renew-ca': {
    input: NoInput;
    output: {
      /** When they now expire, ms since the epoch. */
      expiresAt: Integer;
    };
  };
  /** If the name exists, this is its new version. Nodes receive it without a new revision. */
  'certificate.add': {
    input: VersionBase & {
      name: CertificateName;
      /** The certificate, its issuers and its key, in any order: 1 MiB together. @minItems 1 @maxItems 200 */
      files: readonly CertificateFile[];
      /** For encrypted files. It isn't stored. @maxLength 1000 @writeOnly */
      password?: string;
      /** Refuse the certificate unless it is valid for these hosts. @maxItems 1000 */
      hosts?: readonly Host[];
    };
    output: CertificateView;
  };
  /** Each node that uses it gets its own certificate from the cluster's CA, and renews it. */
  'certificate.issue': {
    input: VersionBase & {
      name: CertificateName;
      /** Host names and IP addresses, besides each node's own. @maxItems 100 */
      hosts: readonly Host[];
      /** The lifetime of each node's certificate. @asType integer @minimum 1 @maximum 825 @default 400 */
      days?: Integer;
    };
    output: CertificateView;
  };
  /** Fails with `failed_precondition` for an imported certificate, unless `previous` is set. */
  'certificate.renew': {
    input: VersionBase & {
      name: CertificateName;
      /** Restore the previous version instead. */
      previous?: boolean;
    };
    output: CertificateView;
  };
  /** Fails with `failed_precondition` if a service uses the certificate, unless `force` is set. */
  'certificate.remove': {
    input: VersionBase & {
      name: CertificateName;
      /** Remove it even if it is in use. */
      force?: boolean;
    };
    output: { name: string };
  };
}
