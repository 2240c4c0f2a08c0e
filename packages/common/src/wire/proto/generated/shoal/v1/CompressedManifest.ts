// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';

/**
 * A manifest as its signed head and its compressed content, which all nodes with the same services share.
 */
export interface CompressedManifest {
  /**
   * As `ManifestDelta.head`.
   */
  'head'?: (_shoal_v1_SignedDocument | null);
  /**
   * The bytes that the content hash is of, in the DEFLATE format (RFC 1951); at most 16 MiB when decompressed.
   */
  'content'?: (Buffer | Uint8Array | string);
}

/**
 * A manifest as its signed head and its compressed content, which all nodes with the same services share.
 */
export interface CompressedManifest__Output {
  /**
   * As `ManifestDelta.head`.
   */
  'head': (_shoal_v1_SignedDocument__Output | null);
  /**
   * The bytes that the content hash is of, in the DEFLATE format (RFC 1951); at most 16 MiB when decompressed.
   */
  'content': (Buffer);
}
