// Original file: shoal/v1/link.proto


/**
 * Whether the hosts of other agents can be reached, although those may be stopped.
 */
export interface ReachRequest {
  'id'?: (string);
  /**
   * Gossip addresses.
   */
  'addresses'?: (string)[];
}

/**
 * Whether the hosts of other agents can be reached, although those may be stopped.
 */
export interface ReachRequest__Output {
  'id': (string);
  /**
   * Gossip addresses.
   */
  'addresses': (string)[];
}
