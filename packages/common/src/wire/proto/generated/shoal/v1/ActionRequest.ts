// Original file: shoal/v1/link.proto

import type { TaskOutputQuery as _shoal_v1_TaskOutputQuery, TaskOutputQuery__Output as _shoal_v1_TaskOutputQuery__Output } from '../../shoal/v1/TaskOutputQuery.js';
import type { StreamPart as _shoal_v1_StreamPart, StreamPart__Output as _shoal_v1_StreamPart__Output } from '../../shoal/v1/StreamPart.js';
import type { Terminal as _shoal_v1_Terminal, Terminal__Output as _shoal_v1_Terminal__Output } from '../../shoal/v1/Terminal.js';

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
  /**
   * If set, the action or task is only started, with its standard input and output under this unguessable name.
   */
  'stream'?: (string);
  /**
   * With `stream`: nothing starts. The next part of a running action's input and output.
   */
  'part'?: (_shoal_v1_StreamPart | null);
  /**
   * With `task_run` and `stream`: the task gets a terminal. Absent: it gets pipes.
   */
  'terminal'?: (_shoal_v1_Terminal | null);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
  '_stream'?: "stream";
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
  /**
   * If set, the action or task is only started, with its standard input and output under this unguessable name.
   */
  'stream'?: (string);
  /**
   * With `stream`: nothing starts. The next part of a running action's input and output.
   */
  'part': (_shoal_v1_StreamPart__Output | null);
  /**
   * With `task_run` and `stream`: the task gets a terminal. Absent: it gets pipes.
   */
  'terminal': (_shoal_v1_Terminal__Output | null);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
  '_stream'?: "stream";
}
