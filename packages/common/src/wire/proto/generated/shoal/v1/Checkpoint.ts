// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';

/**
 * Lets a controller that was restored from a backup find out what it has missed. The agent reads neither part.
 */
export interface Checkpoint {
  /**
   * Identifies the controller's state. Every node gets it.
   */
  'mark'?: (_shoal_v1_SignedDocument | null);
  /**
   * That state, encrypted and authenticated with a key that only controllers have; at most 4 MiB. Empty for all except a few nodes.
   */
  'copy'?: (Buffer | Uint8Array | string);
}

/**
 * Lets a controller that was restored from a backup find out what it has missed. The agent reads neither part.
 */
export interface Checkpoint__Output {
  /**
   * Identifies the controller's state. Every node gets it.
   */
  'mark': (_shoal_v1_SignedDocument__Output | null);
  /**
   * That state, encrypted and authenticated with a key that only controllers have; at most 4 MiB. Empty for all except a few nodes.
   */
  'copy': (Buffer);
}
