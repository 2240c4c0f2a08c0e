import type { TaskClaim__Output, TaskRun__Output, TaskVerdict__Output } from '@shoal/common';

/** What tasks need from the controller. Both reject while it can't be reached. */
export interface TaskController {
  claim(claim: TaskClaim__Output): Promise<TaskVerdict__Output>;
  report(run: TaskRun__Output): Promise<unknown>;
}
