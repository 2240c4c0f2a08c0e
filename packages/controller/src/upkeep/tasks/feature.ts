import type { TaskOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { ScheduleWatch, type ScheduleWatchDeps, taskSchedulesPrefix } from './schedule-watch.js';
import { alertCodes } from './task-conditions.js';
import { Tasks, type TasksDeps } from './tasks.js';

export interface OperationDeps {
  readonly tasks: Pick<Tasks, 'list' | 'runs' | 'get' | 'run' | 'stream' | 'resolve'>;
}

const operations: Rows<TaskOperations, OperationDeps> = {
  'task.list': {
    summary: 'List the tasks of services, with their last and next runs',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/tasks' },
    run: async (input, { parts }) => ({ tasks: await parts.tasks.list(input) }),
  },
  'task.runs': {
    summary: "List the runs of a service's tasks",
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services/:service/task-runs' },
    run: async (input, { parts }) => ({ runs: await parts.tasks.runs(input) }),
  },
  'task.get': {
    summary: 'Show a run of a task, with its output',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services/:service/task-runs/:id' },
    run: (input, { parts }) => parts.tasks.get(input),
  },
  'task.run': {
    summary: 'Start a task now',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/tasks/:task/run' },
    audit: { input: (input) => input },
    run: (input, { parts }) => parts.tasks.run(input),
  },
  'task.stream': {
    summary: "Send the next part of a running task's input, and receive the next of its output",
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/task-runs/:id/stream' },
    // Only the end of a run is recorded, and so are failures.
    audit: {
      input: ({ service, id, cancel }) => ({ service, id, cancel }),
      writtenByPart: ({ result }) => result === undefined,
    },
    run: (input, { parts }) => parts.tasks.stream(input),
  },
  'task.resolve': {
    summary: 'Record whether a run of a task succeeded, if Shoal could not find out',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/task-runs/:id/resolve' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.tasks.resolve(input, actor),
  },
};

export const tasks = feature({
  name: 'tasks',
  alertCodes,
  storeKeys: [taskSchedulesPrefix],
  operations,
  open(deps: TasksDeps & ScheduleWatchDeps) {
    const tasks = new Tasks(deps);
    return { parts: { tasks }, running: new ScheduleWatch(deps), conditions: () => tasks.conditions() };
  },
  scoped: ({ tasks }, reach) => ({
    tasks: {
      list: (input) => tasks.list(input, reach),
      runs: (input) => tasks.runs(input, reach),
      get: (input) => tasks.get(input, reach),
      run: (input) => tasks.run(input, reach),
      stream: (input) => tasks.stream(input, reach),
      resolve: (input, actor) => tasks.resolve(input, actor, reach),
    },
  }),
});
