// Original file: shoal/v1/link.proto

import type { AnswersPeriod as _shoal_v1_AnswersPeriod, AnswersPeriod__Output as _shoal_v1_AnswersPeriod__Output } from '../../shoal/v1/AnswersPeriod.js';

/**
 * How a service on this node has answered in the last five minutes, according to its access log.
 */
export interface AnswersRequest {
  'id'?: (string);
  'service'?: (string);
  /**
   * At most one for each backend.
   */
  'periods'?: (_shoal_v1_AnswersPeriod)[];
  /**
   * Also return the paths that are safe to rehearse.
   */
  'paths'?: (boolean);
}

/**
 * How a service on this node has answered in the last five minutes, according to its access log.
 */
export interface AnswersRequest__Output {
  'id': (string);
  'service': (string);
  /**
   * At most one for each backend.
   */
  'periods': (_shoal_v1_AnswersPeriod__Output)[];
  /**
   * Also return the paths that are safe to rehearse.
   */
  'paths': (boolean);
}
