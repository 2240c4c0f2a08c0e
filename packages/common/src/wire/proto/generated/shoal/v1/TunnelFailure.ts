// Original file: shoal/v1/link.proto


export interface TunnelFailure {
  'node'?: (string);
  /**
   * `handshake`: there was none lately. `answer`: there was, but probes aren't answered. `size`: only small ones are.
   */
  'cause'?: (string);
}

export interface TunnelFailure__Output {
  'node': (string);
  /**
   * `handshake`: there was none lately. `answer`: there was, but probes aren't answered. `size`: only small ones are.
   */
  'cause': (string);
}
