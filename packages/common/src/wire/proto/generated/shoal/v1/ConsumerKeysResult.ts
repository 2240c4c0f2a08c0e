// Original file: shoal/v1/link.proto


export interface ConsumerKeysResult {
  'id'?: (string);
  /**
   * Empty: the node's load balancers have read them.
   */
  'error'?: (string);
}

export interface ConsumerKeysResult__Output {
  'id': (string);
  /**
   * Empty: the node's load balancers have read them.
   */
  'error': (string);
}
