/** What a handler works with. */
export interface TaskContext {
  /** The same in all stages of a task, also after restarts. */
  readonly id: string;
  readonly params: Readonly<Record<string, string>>;
  /** Aborted when the agent stops, or the controller withdraws the task. Later results are ignored. */
  readonly signal: AbortSignal;
  /** A value that this task saved, also before a restart or reboot. */
  saved(name: string): string | undefined;
  /** Resolves when the values are on disk. */
  save(values: Readonly<Record<string, string>>): Promise<void>;
  /** Shows operators what is happening now: `rebooting`. */
  progress(text: string): void;
  /** Adds a line of a command's output. */
  output(line: string): void;
}

/**
 * Does one kind of maintenance on this host. A method that is interrupted by a restart or reboot is called
 * again once the agent is connected to the controller. A method that throws fails the task.
 */
export interface TaskHandler {
  /** Does everything that interrupts nothing, such as downloads. `unchanged`: why there is nothing to do. */
  prepare(task: TaskContext): Promise<{ readonly unchanged: string } | undefined>;
  /** Changes the host. Returns the result for people. */
  work(task: TaskContext): Promise<string>;
  /** Called when the node has passed the gate. */
  passed?(task: TaskContext): Promise<void>;
}
