// Original file: shoal/v1/link.proto

import type { TaskOutputQuery as _shoal_v1_TaskOutputQuery, TaskOutputQuery__Output as _shoal_v1_TaskOutputQuery__Output } from '../../shoal/v1/TaskOutputQuery.js';

/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest {
  'id'?: (string);
  'service'?: (string);
  'action'?: (string);
  'values'?: ({[key: string]: string});
  'file'?: (Buffer | Uint8Array | string);
  'confirmed'?: (boolean);
  /**
   * If set, `action` names a task. It is only started, as a run with this id.
   */
  'taskRun'?: (string);
  /**
   * With `task_run`: added to the task's command.
   */
  'taskArguments'?: (string)[];
  /**
   * If set, `action` names a task, and nothing runs. The result has lines of its output.
   */
  'taskOutput'?: (_shoal_v1_TaskOutputQuery | null);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
}

/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest__Output {
  'id': (string);
  'service': (string);
  'action': (string);
  'values': ({[key: string]: string});
  'file'?: (Buffer);
  'confirmed': (boolean);
  /**
   * If set, `action` names a task. It is only started, as a run with this id.
   */
  'taskRun'?: (string);
  /**
   * With `task_run`: added to the task's command.
   */
  'taskArguments': (string)[];
  /**
   * If set, `action` names a task, and nothing runs. The result has lines of its output.
   */
  'taskOutput': (_shoal_v1_TaskOutputQuery__Output | null);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
}
