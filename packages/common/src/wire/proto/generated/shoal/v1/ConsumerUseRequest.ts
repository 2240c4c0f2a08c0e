// Original file: shoal/v1/link.proto


export interface ConsumerUseRequest {
  'id'?: (string);
  /**
   * A load balancer. Empty: only the last use of each consumer is wanted.
   */
  'service'?: (string);
}

export interface ConsumerUseRequest__Output {
  'id': (string);
  /**
   * A load balancer. Empty: only the last use of each consumer is wanted.
   */
  'service': (string);
}
