// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';

export interface KeptCheckpoint {
  /**
   * Absent: none yet.
   */
  'mark'?: (_shoal_v1_SignedDocument | null);
  'hasCopy'?: (boolean);
}

export interface KeptCheckpoint__Output {
  /**
   * Absent: none yet.
   */
  'mark': (_shoal_v1_SignedDocument__Output | null);
  'hasCopy': (boolean);
}
