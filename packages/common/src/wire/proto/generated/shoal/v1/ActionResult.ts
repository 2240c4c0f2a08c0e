// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface ActionResult {
  'id'?: (string);
  'output'?: (string);
  'durationMs'?: (number | string | Long);
  /**
   * Why it failed, or didn't start; empty if it succeeded.
   */
  'error'?: (string);
  /**
   * It didn't start, because another action of the service is running.
   */
  'isBusy'?: (boolean);
}

export interface ActionResult__Output {
  'id': (string);
  'output': (string);
  'durationMs': (number);
  /**
   * Why it failed, or didn't start; empty if it succeeded.
   */
  'error': (string);
  /**
   * It didn't start, because another action of the service is running.
   */
  'isBusy': (boolean);
}
