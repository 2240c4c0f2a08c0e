// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface Retry {
  'service'?: (string);
  /**
   * Id of the step that failed.
   */
  'step'?: (string);
  /**
   * What it waits for, for people.
   */
  'message'?: (string);
  /**
   * Number of the attempt that comes next, or is being made: 2 after the first.
   */
  'attempt'?: (number);
  /**
   * When it begins, milliseconds since the epoch.
   */
  'nextAtMs'?: (number | string | Long);
}

export interface Retry__Output {
  'service': (string);
  /**
   * Id of the step that failed.
   */
  'step': (string);
  /**
   * What it waits for, for people.
   */
  'message': (string);
  /**
   * Number of the attempt that comes next, or is being made: 2 after the first.
   */
  'attempt': (number);
  /**
   * When it begins, milliseconds since the epoch.
   */
  'nextAtMs': (number);
}
