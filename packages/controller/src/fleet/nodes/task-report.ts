import type { NodeReport__Output } from '@shoal/common';

/** What an agent reports about maintenance; see `Tasks` in link.proto. */
export type TaskReport = Readonly<NonNullable<NodeReport__Output['tasks']>>;

/** How far an agent is with one task. */
export type TaskProgress = TaskReport['others'][number];

/** Longest texts that are kept, in characters. */
const longestMessage = 1000;
const longestOutput = 4000;
const maxKinds = 20;
/** More than the runs that can be in progress. */
const maxTasks = 200;

/** The `tasks` part of a node's state; empty if its agent doesn't report it. */
export function tasksOf({ tasks }: NodeReport__Output): { readonly tasks?: TaskReport } {
  if (tasks == null) return {};
  const others = tasks.others.slice(0, maxTasks).map(shortened);
  return { tasks: { ...shortened(tasks), kinds: tasks.kinds.slice(0, maxKinds), others } };
}

function shortened({ id, stage, state, message, output }: TaskProgress): TaskProgress {
  return {
    id,
    stage,
    state,
    message: message.slice(0, longestMessage),
    output: output.slice(-longestOutput),
  };
}
