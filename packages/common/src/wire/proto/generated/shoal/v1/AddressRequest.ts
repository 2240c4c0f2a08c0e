// Original file: shoal/v1/link.proto


/**
 * One step in changing the address that a node announces.
 */
export interface AddressRequest {
  'id'?: (string);
  /**
   * `check`: find out what would be announced. `try`: announce it for a minute. `keep`: store what is being tried. `undo`: end the trial.
   * `probe`: connect to another node at its future address.
   */
  'step'?: (string);
  /**
   * An IP address; empty: automatic. For `probe`: host:port of the gossip.
   */
  'address'?: (string);
  /**
   * For `probe`: the other node.
   */
  'node'?: (string);
  /**
   * For `probe`: try the gossip's port even if no load balancer here uses that node.
   */
  'always'?: (boolean);
}

/**
 * One step in changing the address that a node announces.
 */
export interface AddressRequest__Output {
  'id': (string);
  /**
   * `check`: find out what would be announced. `try`: announce it for a minute. `keep`: store what is being tried. `undo`: end the trial.
   * `probe`: connect to another node at its future address.
   */
  'step': (string);
  /**
   * An IP address; empty: automatic. For `probe`: host:port of the gossip.
   */
  'address': (string);
  /**
   * For `probe`: the other node.
   */
  'node': (string);
  /**
   * For `probe`: try the gossip's port even if no load balancer here uses that node.
   */
  'always': (boolean);
}
