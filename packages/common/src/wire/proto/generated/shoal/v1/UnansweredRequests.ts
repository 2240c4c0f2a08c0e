// Original file: shoal/v1/link.proto


/**
 * Requests that lasted until the client or the load balancer gave up.
 */
export interface UnansweredRequests {
  /**
   * When they began, from the start of the period.
   */
  'second'?: (number);
  /**
   * How long they lasted, as in `waits`.
   */
  'step'?: (number);
  'count'?: (number);
}

/**
 * Requests that lasted until the client or the load balancer gave up.
 */
export interface UnansweredRequests__Output {
  /**
   * When they began, from the start of the period.
   */
  'second': (number);
  /**
   * How long they lasted, as in `waits`.
   */
  'step': (number);
  'count': (number);
}
