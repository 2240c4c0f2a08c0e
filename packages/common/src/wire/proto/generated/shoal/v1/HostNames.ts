// Original file: shoal/v1/link.proto


/**
 * The nodes for /etc/hosts.
 */
export interface HostNames {
  /**
   * Identifies the list after this message. Empty: remove the block.
   */
  'digest'?: (string);
  /**
   * Digest of the list that this message changes. Empty: it has the whole list.
   */
  'base'?: (string);
  /**
   * IP addresses by name. An empty address removes the name.
   */
  'addresses'?: ({[key: string]: string});
}

/**
 * The nodes for /etc/hosts.
 */
export interface HostNames__Output {
  /**
   * Identifies the list after this message. Empty: remove the block.
   */
  'digest': (string);
  /**
   * Digest of the list that this message changes. Empty: it has the whole list.
   */
  'base': (string);
  /**
   * IP addresses by name. An empty address removes the name.
   */
  'addresses': ({[key: string]: string});
}
