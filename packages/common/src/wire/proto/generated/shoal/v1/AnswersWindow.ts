// Original file: shoal/v1/link.proto

import type { AnswersOfRoute as _shoal_v1_AnswersOfRoute, AnswersOfRoute__Output as _shoal_v1_AnswersOfRoute__Output } from '../../shoal/v1/AnswersOfRoute.js';

/**
 * `TrafficWindow` in packages/common, with latencies as in `TrafficCounts`.
 */
export interface AnswersWindow {
  'ms'?: (number);
  'requests'?: (number);
  'errors'?: (number);
  'buckets'?: (number)[];
  'bucketCounts'?: (number)[];
  'routes'?: (_shoal_v1_AnswersOfRoute)[];
  /**
   * Requests for files with hashed names that got a 404 or a page instead.
   */
  'missingFiles'?: (number);
  /**
   * `errors` by the second in which they began, from the start of the period.
   */
  'errorsBySecond'?: (number)[];
  /**
   * `requests`, likewise.
   */
  'requestsBySecond'?: (number)[];
  /**
   * gRPC calls whose status the log doesn't show.
   */
  'unknownStatuses'?: (number);
  /**
   * Like `routes`, for each consumer apart.
   */
  'consumers'?: (_shoal_v1_AnswersOfRoute)[];
}

/**
 * `TrafficWindow` in packages/common, with latencies as in `TrafficCounts`.
 */
export interface AnswersWindow__Output {
  'ms': (number);
  'requests': (number);
  'errors': (number);
  'buckets': (number)[];
  'bucketCounts': (number)[];
  'routes': (_shoal_v1_AnswersOfRoute__Output)[];
  /**
   * Requests for files with hashed names that got a 404 or a page instead.
   */
  'missingFiles': (number);
  /**
   * `errors` by the second in which they began, from the start of the period.
   */
  'errorsBySecond': (number)[];
  /**
   * `requests`, likewise.
   */
  'requestsBySecond': (number)[];
  /**
   * gRPC calls whose status the log doesn't show.
   */
  'unknownStatuses': (number);
  /**
   * Like `routes`, for each consumer apart.
   */
  'consumers': (_shoal_v1_AnswersOfRoute__Output)[];
}
