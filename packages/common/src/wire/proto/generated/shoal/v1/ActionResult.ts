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
  /**
   * For `task_output`: where to continue. Absent: the node doesn't have the output.
   */
  'nextOffset'?: (number | string | Long);
  '_nextOffset'?: "nextOffset";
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
  /**
   * For `task_output`: where to continue. Absent: the node doesn't have the output.
   */
  'nextOffset'?: (number);
  '_nextOffset'?: "nextOffset";
}
