// Original file: shoal/v1/link.proto

import type { TaskProgress as _shoal_v1_TaskProgress, TaskProgress__Output as _shoal_v1_TaskProgress__Output } from '../../shoal/v1/TaskProgress.js';

/**
 * What maintenance the agent can do, and how far it is with its tasks.
 */
export interface Tasks {
  /**
   * `system-update`, `upgrade`.
   */
  'kinds'?: (string)[];
  /**
   * Of `TaskOrder.task`, as this process last received it; empty: none, or it was withdrawn.
   */
  'id'?: (string);
  /**
   * `prepare`, `work`, `check`.
   */
  'stage'?: (string);
  /**
   * Of that stage: `running`, `done`, `failed`; `unchanged`: there is nothing to do; `skipped`: requests didn't stop.
   */
  'state'?: (string);
  /**
   * What it is doing, or the result, for people.
   */
  'message'?: (string);
  /**
   * The last lines of its commands.
   */
  'output'?: (string);
  /**
   * The same for `TaskOrder.others`.
   */
  'others'?: (_shoal_v1_TaskProgress)[];
}

/**
 * What maintenance the agent can do, and how far it is with its tasks.
 */
export interface Tasks__Output {
  /**
   * `system-update`, `upgrade`.
   */
  'kinds': (string)[];
  /**
   * Of `TaskOrder.task`, as this process last received it; empty: none, or it was withdrawn.
   */
  'id': (string);
  /**
   * `prepare`, `work`, `check`.
   */
  'stage': (string);
  /**
   * Of that stage: `running`, `done`, `failed`; `unchanged`: there is nothing to do; `skipped`: requests didn't stop.
   */
  'state': (string);
  /**
   * What it is doing, or the result, for people.
   */
  'message': (string);
  /**
   * The last lines of its commands.
   */
  'output': (string);
  /**
   * The same for `TaskOrder.others`.
   */
  'others': (_shoal_v1_TaskProgress__Output)[];
}
