// Original file: shoal/v1/link.proto


/**
 * Keeps agents from overloading the controller.
 */
export interface Pace {
  /**
   * Take regular samples at most this often while connected, milliseconds. They then have `agent.sample_interval_s`.
   */
  'minSampleIntervalMs'?: (number);
  /**
   * While the controller is away, try to connect only once in this time, milliseconds.
   */
  'reconnectWindowMs'?: (number);
}

/**
 * Keeps agents from overloading the controller.
 */
export interface Pace__Output {
  /**
   * Take regular samples at most this often while connected, milliseconds. They then have `agent.sample_interval_s`.
   */
  'minSampleIntervalMs': (number);
  /**
   * While the controller is away, try to connect only once in this time, milliseconds.
   */
  'reconnectWindowMs': (number);
}
