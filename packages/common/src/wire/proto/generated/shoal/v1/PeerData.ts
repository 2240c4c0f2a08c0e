// Original file: shoal/v1/peers.proto


export interface PeerData {
  /**
   * JSON for `Ask`, a part of the byte stream for `Http`.
   */
  'data'?: (Buffer | Uint8Array | string);
}

export interface PeerData__Output {
  /**
   * JSON for `Ask`, a part of the byte stream for `Http`.
   */
  'data': (Buffer);
}
