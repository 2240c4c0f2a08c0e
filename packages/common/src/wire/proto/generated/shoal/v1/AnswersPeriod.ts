// Original file: shoal/v1/link.proto


/**
 * Times count back from now, so that clocks may differ.
 */
export interface AnswersPeriod {
  /**
   * Only the requests that were passed on to this server (host:port). Empty: all.
   */
  'backend'?: (string);
  'sinceMsAgo'?: (number);
  'untilMsAgo'?: (number);
}

/**
 * Times count back from now, so that clocks may differ.
 */
export interface AnswersPeriod__Output {
  /**
   * Only the requests that were passed on to this server (host:port). Empty: all.
   */
  'backend': (string);
  'sinceMsAgo': (number);
  'untilMsAgo': (number);
}
