// Original file: shoal/v1/link.proto


export interface OpenRequestsResult {
  'id'?: (string);
  /**
   * What is worth waiting for: `2 open requests (up to 1m)`. Empty: nothing.
   */
  'awaited'?: (string);
  /**
   * What a stop would cut: `2 open requests and 1 stream`. Empty: nothing.
   */
  'open'?: (string);
  /**
   * Why the connections can't be seen. Empty: they can, or the service has no HTTP port.
   */
  'problem'?: (string);
}

export interface OpenRequestsResult__Output {
  'id': (string);
  /**
   * What is worth waiting for: `2 open requests (up to 1m)`. Empty: nothing.
   */
  'awaited': (string);
  /**
   * What a stop would cut: `2 open requests and 1 stream`. Empty: nothing.
   */
  'open': (string);
  /**
   * Why the connections can't be seen. Empty: they can, or the service has no HTTP port.
   */
  'problem': (string);
}
