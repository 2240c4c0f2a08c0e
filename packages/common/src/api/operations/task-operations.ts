import type { Integer } from '../../base/numbers.js';
import type { TaskOutputPart, TaskRunView, TaskView } from '../views/task-views.js';
import type { ListLimit, Name } from './inputs.js';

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
      /** The lines after `offset`. Absent: the node is offline or too old, or doesn't have them. */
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
    };
    output: { runs: readonly TaskRunView[] };
  };
  /** For a run with the result `unknown`. After `failed`, the next rollout runs the task again. */
  'task.resolve': { input: { service: Name; id: Name; result: 'succeeded' | 'failed' }; output: TaskRunView };
}
