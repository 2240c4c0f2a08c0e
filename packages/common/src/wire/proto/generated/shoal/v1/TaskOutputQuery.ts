// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface TaskOutputQuery {
  'run'?: (string);
  /**
   * In bytes. Absent: the last lines.
   */
  'offset'?: (number | string | Long);
  '_offset'?: "offset";
}

export interface TaskOutputQuery__Output {
  'run': (string);
  /**
   * In bytes. Absent: the last lines.
   */
  'offset'?: (number);
  '_offset'?: "offset";
}
