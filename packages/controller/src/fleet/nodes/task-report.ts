import type { NodeReport__Output } from '@shoal/common';

/** What an agent reports about maintenance; see `Tasks` in link.proto. */
export type TaskReport = Readonly<NonNullable<NodeReport__Output['tasks']>>;

/** Longest texts that are kept, in characters. */
const longestMessage = 1000;
const longestOutput = 4000;
const maxKinds = 20;

/** The `tasks` part of a node's state; empty if its agent doesn't report it. */
export function tasksOf({ tasks }: NodeReport__Output): { readonly tasks?: TaskReport } {
  if (tasks == null) return {};
  return {
    tasks: {
      ...tasks,
      kinds: tasks.kinds.slice(0, maxKinds),
      message: tasks.message.slice(0, longestMessage),
      output: tasks.output.slice(-longestOutput),
    },
  };
}
