import type { AcmeProgress } from '../../model/certificates/acme-views.js';
import type { VersionBase } from './inputs.js';

/** @pattern {@link secretNamePattern} @expected {@link secretNameExpected} */
type Name = string;

/** @minLength 1 @maxLength 300 */
type Text = string;

/** Certificates from ACME CAs. */
export interface AcmeOperations {
  /** Starts the order. It replaces a certificate of that name only if it succeeds. */
  'certificate.order': {
    input: VersionBase & {
      name: Name;
      /** Host names. Wildcards need `dnsProvider`. @minItems 1 @maxItems 100 */
      hosts: readonly Text[];
      /**
       * The URL of the CA's directory, or `letsencrypt` (default), `letsencrypt-staging`, `google`,
       * `google-staging` or `zerossl`.
       * @pattern ^[!-?A-~]{1,500}$
       * @expected a CA's name, or a URL without user and password
       */
      directory?: string;
      /** The CAs to trust for the directory's HTTPS, as PEM. Default: public CAs. @maxLength 65536 @writeOnly */
      directoryCa?: string;
      /** The contact of the cluster's account at this CA. @maxLength 254 */
      email?: string;
      /** Agree to the CA's terms of service. Needed for the first order from a CA. */
      agreeTerms?: boolean;
      /** ECDSA P-256 (default) or RSA 2048. */
      keyType?: 'ecdsa' | 'rsa';
      /** One of the CA's certificate profiles, such as `shortlived`. @pattern ^[!-~]{1,100}$ @expected a name without spaces */
      profile?: string;
      /** Use DNS-01 with this provider from `controller.yaml`. Default: HTTP-01. */
      dnsProvider?: Text;
      /** The key ID for external account binding. */
      eabKeyId?: Text;
      /** Its key, as base64url. It isn't stored. @maxLength 2000 @writeOnly */
      eabKey?: string;
      /** The secret that contains that key, instead of `eabKey`. */
      eabSecret?: Text;
    };
    output: { name: string };
  };
  /** The steps of the newest order or renewal, from the first. The stream fails if the order does. */
  'certificate.watch-order': { input: { name: Name }; output: AcmeProgress; stream: true };
}
