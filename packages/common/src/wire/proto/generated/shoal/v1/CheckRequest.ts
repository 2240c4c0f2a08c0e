// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';
import type { SealedSecret as _shoal_v1_SealedSecret, SealedSecret__Output as _shoal_v1_SealedSecret__Output } from '../../shoal/v1/SealedSecret.js';
import type { CertificateSupply as _shoal_v1_CertificateSupply, CertificateSupply__Output as _shoal_v1_CertificateSupply__Output } from '../../shoal/v1/CertificateSupply.js';

export interface CheckRequest {
  'id'?: (string);
  'manifest'?: (_shoal_v1_SignedDocument | null);
  'secrets'?: (_shoal_v1_SealedSecret)[];
  /**
   * The certificates that the manifest refers to, for this check only.
   */
  'supply'?: (_shoal_v1_CertificateSupply | null);
  /**
   * The node's turn is next. Instead of a dry run, it starts to fetch the downloads and images that it lacks.
   */
  'fetchAhead'?: (boolean);
  '_supply'?: "supply";
  '_fetchAhead'?: "fetchAhead";
}

export interface CheckRequest__Output {
  'id': (string);
  'manifest': (_shoal_v1_SignedDocument__Output | null);
  'secrets': (_shoal_v1_SealedSecret__Output)[];
  /**
   * The certificates that the manifest refers to, for this check only.
   */
  'supply'?: (_shoal_v1_CertificateSupply__Output | null);
  /**
   * The node's turn is next. Instead of a dry run, it starts to fetch the downloads and images that it lacks.
   */
  'fetchAhead'?: (boolean);
  '_supply'?: "supply";
  '_fetchAhead'?: "fetchAhead";
}
