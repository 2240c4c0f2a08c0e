// Original file: shoal/v1/link.proto


export interface DrainQuestion {
  'service'?: (string);
  /**
   * The node runs a temporary second copy of the service, so it is served even without another node.
   */
  'hasSurge'?: (boolean);
  /**
   * The question is about the copy on this port. 0: about the instance itself.
   */
  'port'?: (number);
  /**
   * Load balancers hold the service's requests, so they send none although it stays in their pools.
   */
  'isHeld'?: (boolean);
}

export interface DrainQuestion__Output {
  'service': (string);
  /**
   * The node runs a temporary second copy of the service, so it is served even without another node.
   */
  'hasSurge': (boolean);
  /**
   * The question is about the copy on this port. 0: about the instance itself.
   */
  'port': (number);
  /**
   * Load balancers hold the service's requests, so they send none although it stays in their pools.
   */
  'isHeld': (boolean);
}
