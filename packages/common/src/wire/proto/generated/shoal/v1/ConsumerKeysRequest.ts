// Original file: shoal/v1/link.proto


/**
 * The hashes of all API keys. Sent to nodes with a load balancer, on each connection and after each change.
 */
export interface ConsumerKeysRequest {
  'id'?: (string);
  /**
   * A line with a digest, and then lines `HASH CONSUMER END`. The end is in seconds since the epoch, or 0.
   */
  'text'?: (string);
}

/**
 * The hashes of all API keys. Sent to nodes with a load balancer, on each connection and after each change.
 */
export interface ConsumerKeysRequest__Output {
  'id': (string);
  /**
   * A line with a digest, and then lines `HASH CONSUMER END`. The end is in seconds since the epoch, or 0.
   */
  'text': (string);
}
