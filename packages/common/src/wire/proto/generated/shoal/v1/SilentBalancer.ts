// Original file: shoal/v1/link.proto


export interface SilentBalancer {
  /**
   * `lb on edge2`
   */
  'name'?: (string);
  'node'?: (string);
  /**
   * Its agent's gossip address.
   */
  'address'?: (string);
}

export interface SilentBalancer__Output {
  /**
   * `lb on edge2`
   */
  'name': (string);
  'node': (string);
  /**
   * Its agent's gossip address.
   */
  'address': (string);
}
