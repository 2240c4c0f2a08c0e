/** A task, by its names. Neither contains an underscore. */
export interface TaskName {
  readonly service: string;
  readonly task: string;
}

/** For what must not outlast a boot. */
export const taskRuntimeDirectory: string = '/run/shoal-tasks';

/** Has the parts of runs' records that the disk didn't take, because it was read-only or full. */
export const unsavedRunsDirectory: string = `${taskRuntimeDirectory}/unsaved`;

/** Has a directory for each recent run, with the last segments of its output, which are numbered from 0. */
export const liveOutputDirectory: string = `${taskRuntimeDirectory}/output`;
/** The size of each of these segments except the last. */
export const segmentBytes: number = 1024 * 1024;

/** What a task's files begin with. */
export const taskKey = ({ service, task }: TaskName): string => `${service}_${task}`;

/** The unit that records one run. `instance`: the run's id, or `schedule`; empty for the template. */
export const recorderUnit = (name: TaskName, instance: string): string =>
  `shoal-task-${taskKey(name)}@${instance}.service`;

/** The step after which a task can run. */
export const taskStep = (task: string): string => `task.${task}`;

/** How long a task's recorder trusts the mark that its node is chosen: at least this, and less than a second more. */
export const taskMarkSeconds: number = 8;

/** Has the FIFOs between the agent and a task with input: `in`, `out`, `err` and `control`. */
export const sessionDirectory = (name: TaskName): string =>
  `${taskRuntimeDirectory}/${taskKey(name)}.session`;
