import type { TaskRunView, TaskView } from '../views/task-views.js';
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
  /** `output` is the end of what the run printed, once it has ended. */
  'task.get': { input: { service: Name; id: Name }; output: { run: TaskRunView; output: string } };
  /** Responds when the runs have started. Follow them with `task.get`. */
  'task.run': {
    input: {
      service: Name;
      task: Name;
      /** Default: one node or each, as the task says. */
      node?: Name;
    };
    output: { runs: readonly TaskRunView[] };
  };
  /** For a run with the result `unknown`. After `failed`, the next rollout runs the task again. */
  'task.resolve': { input: { service: Name; id: Name; result: 'succeeded' | 'failed' }; output: TaskRunView };
}
