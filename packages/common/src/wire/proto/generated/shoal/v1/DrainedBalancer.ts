// Original file: shoal/v1/link.proto


export interface DrainedBalancer {
  /**
   * The host part of its gossip address.
   */
  'host'?: (string);
  /**
   * Its connections to the instance that carry no request.
   */
  'idleConnections'?: (number);
}

export interface DrainedBalancer__Output {
  /**
   * The host part of its gossip address.
   */
  'host': (string);
  /**
   * Its connections to the instance that carry no request.
   */
  'idleConnections': (number);
}
