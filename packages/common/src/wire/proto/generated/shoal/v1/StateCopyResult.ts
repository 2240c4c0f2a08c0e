// Original file: shoal/v1/link.proto


export interface StateCopyResult {
  'id'?: (string);
  /**
   * Empty: the node has none.
   */
  'copy'?: (Buffer | Uint8Array | string);
}

export interface StateCopyResult__Output {
  'id': (string);
  /**
   * Empty: the node has none.
   */
  'copy': (Buffer);
}
