// Original file: shoal/v1/peers.proto


export interface PeerRequest {
  'name'?: (string);
  /**
   * JSON, UTF-8.
   */
  'inputJson'?: (Buffer | Uint8Array | string);
}

export interface PeerRequest__Output {
  'name': (string);
  /**
   * JSON, UTF-8.
   */
  'inputJson': (Buffer);
}
