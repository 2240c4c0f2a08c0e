import type { Integer } from '../../base/numbers.js';
import type { TaskOutputPart, TaskRunView, TaskView } from '../views/task-views.js';
import type { ListLimit, Name } from './inputs.js';
import type { StreamRequest, StreamResponse } from './streams.js';

/** The tasks of services, and their runs. */
export interface TaskOperations {
  'task.list': {
    input: {
      /** Default: all. */
      service?: Name;
    };
    output: { tasks: readonly TaskView[] };
  };
  /** Newest first. */
  'task.runs': {
    input: ListLimit & {
      service: Name;
      /** Default: all. */
      task?: Name;
    };
    output: { runs: readonly TaskRunView[] };
  };
  /** `output` is the end of what the run has printed. With `offset`, it is empty until the run has ended. */
  'task.get': {
    input: {
      service: Name;
      id: Name;
      /** To follow the output: 0, then the last `part.next`. @minimum 0 */
      offset?: Integer;
    };
    output: {
      run: TaskRunView;
      output: string;
      /** The lines after `offset`. Absent: the node is offline or outdated, or doesn't have them. */
      part?: TaskOutputPart;
    };
  };
  /** Responds when the runs have started. Follow them with `task.get`. */
  'task.run': {
    input: {
      service: Name;
      task: Name;
      /** Default: one node or each, as the task says. */
      node?: Name;
      /** Added to the command of a task with `arguments: true`; up to 8 KiB in all. @maxItems 100 */
      arguments?: readonly string[];
      /** Required for a task with `input: true`. Continue with `task.stream`. @default false */
      stream?: boolean;
      /** With `stream`: the task gets a terminal, which also shows its errors. Default: it gets pipes. */
      terminal?: {
        /** @minimum 0 @maximum 10000 */
        rows: Integer;
        /** @minimum 0 @maximum 10000 */
        columns: Integer;
        /** The value of TERM. @pattern ^[\w.+-]{1,64}$ */
        type: string;
      };
    };
    output: {
      runs: readonly TaskRunView[];
      /** Pass this to `task.stream`, and to nobody else. */
      stream?: string;
    };
  };
  /**
   * Call it until `result` comes. Each call waits up to 10 s for progress, and can be repeated. A task that gets no call
   * for a minute is terminated, and doesn't see the end of its input.
   */
  'task.stream': {
    input: StreamRequest & {
      service: Name;
      id: Name;
      /** From `task.run`. @maxLength 100 */
      stream: string;
    };
    output: StreamResponse & {
      /** The task has ended, and the caller has all its output. */
      result?: {
        run: TaskRunView;
        /** The last 64 KiB of its error output, unless it had a terminal. */
        errors: string;
      };
    };
  };
  /** For a run with the result `unknown`. After `failed`, the next rollout runs the task again. */
  'task.resolve': { input: { service: Name; id: Name; result: 'succeeded' | 'failed' }; output: TaskRunView };
}
