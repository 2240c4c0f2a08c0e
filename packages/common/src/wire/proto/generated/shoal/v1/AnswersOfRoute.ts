// Original file: shoal/v1/link.proto

import type { UnansweredRequests as _shoal_v1_UnansweredRequests, UnansweredRequests__Output as _shoal_v1_UnansweredRequests__Output } from '../../shoal/v1/UnansweredRequests.js';

export interface AnswersOfRoute {
  'name'?: (string);
  'served'?: (number);
  'refused'?: (number);
  'failed'?: (number);
  'status'?: (number);
  /**
   * What clients got: `html`, `json`, `xml`, `text`, `other`, `empty`, `truncated`, or `abandoned` if they gave up.
   */
  'bodies'?: ({[key: string]: number});
  /**
   * How long clients waited: counts by step. packages/common defines the steps.
   */
  'waits'?: (number)[];
  'unanswered'?: (_shoal_v1_UnansweredRequests)[];
  /**
   * As in AnswersWindow.
   */
  'errorsBySecond'?: (number)[];
  /**
   * Likewise: `refused`, and answers that were `empty` or `truncated`.
   */
  'unusableBySecond'?: (number)[];
}

export interface AnswersOfRoute__Output {
  'name': (string);
  'served': (number);
  'refused': (number);
  'failed': (number);
  'status': (number);
  /**
   * What clients got: `html`, `json`, `xml`, `text`, `other`, `empty`, `truncated`, or `abandoned` if they gave up.
   */
  'bodies': ({[key: string]: number});
  /**
   * How long clients waited: counts by step. packages/common defines the steps.
   */
  'waits': (number)[];
  'unanswered': (_shoal_v1_UnansweredRequests__Output)[];
  /**
   * As in AnswersWindow.
   */
  'errorsBySecond': (number)[];
  /**
   * Likewise: `refused`, and answers that were `empty` or `truncated`.
   */
  'unusableBySecond': (number)[];
}
