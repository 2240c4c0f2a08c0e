// Original file: shoal/v1/link.proto


/**
 * The enrolled nodes, or changes to them. A node's pools hold no other gossip members.
 */
export interface NodeList {
  /**
   * The canonical JSON of `NodeListChange` (packages/common), in the DEFLATE format; at most 16 MiB when decompressed.
   */
  'compressed'?: (Buffer | Uint8Array | string);
  /**
   * As in `SignedDocument`, of the decompressed bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
}

/**
 * The enrolled nodes, or changes to them. A node's pools hold no other gossip members.
 */
export interface NodeList__Output {
  /**
   * The canonical JSON of `NodeListChange` (packages/common), in the DEFLATE format; at most 16 MiB when decompressed.
   */
  'compressed': (Buffer);
  /**
   * As in `SignedDocument`, of the decompressed bytes.
   */
  'signature': (Buffer);
}
