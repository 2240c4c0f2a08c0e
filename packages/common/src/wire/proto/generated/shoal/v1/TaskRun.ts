// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface TaskRun {
  'id'?: (string);
  'service'?: (string);
  'task'?: (string);
  /**
   * `rollout`, `schedule` or `manual`.
   */
  'trigger'?: (string);
  /**
   * `running`, `succeeded`, `failed`, `missed` or `unknown`.
   */
  'result'?: (string);
  'startedAtMs'?: (number | string | Long);
  'durationMs'?: (number | string | Long);
  'detail'?: (string);
  /**
   * Its end, without secrets.
   */
  'output'?: (string);
  'timeoutMs'?: (number | string | Long);
  '_durationMs'?: "durationMs";
}

export interface TaskRun__Output {
  'id': (string);
  'service': (string);
  'task': (string);
  /**
   * `rollout`, `schedule` or `manual`.
   */
  'trigger': (string);
  /**
   * `running`, `succeeded`, `failed`, `missed` or `unknown`.
   */
  'result': (string);
  'startedAtMs': (number);
  'durationMs'?: (number);
  'detail': (string);
  /**
   * Its end, without secrets.
   */
  'output': (string);
  'timeoutMs': (number);
  '_durationMs'?: "durationMs";
}
