/** A task, by its names. Neither contains an underscore. */
export interface TaskName {
  readonly service: string;
  readonly task: string;
}

/** For what must not outlast a boot. */
export const taskRuntimeDirectory: string = '/run/shoal-tasks';

/** What a task's files begin with. */
export const taskKey = ({ service, task }: TaskName): string => `${service}_${task}`;

/** The unit that records one run. `instance`: the run's id, or `schedule`; empty for the template. */
export const recorderUnit = (name: TaskName, instance: string): string =>
  `shoal-task-${taskKey(name)}@${instance}.service`;

/** The step after which a task can run. */
export const taskStep = (task: string): string => `task.${task}`;
