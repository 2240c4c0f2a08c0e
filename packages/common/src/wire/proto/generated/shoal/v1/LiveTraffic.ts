// Original file: shoal/v1/link.proto


/**
 * Send samples more often for a while. Another one replaces it.
 */
export interface LiveTraffic {
  /**
   * Time between samples, milliseconds.
   */
  'everyMs'?: (number);
  /**
   * For how long, milliseconds.
   */
  'forMs'?: (number);
}

/**
 * Send samples more often for a while. Another one replaces it.
 */
export interface LiveTraffic__Output {
  /**
   * Time between samples, milliseconds.
   */
  'everyMs': (number);
  /**
   * For how long, milliseconds.
   */
  'forMs': (number);
}
