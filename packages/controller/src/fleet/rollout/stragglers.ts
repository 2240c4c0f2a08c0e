import { nextDeadline } from './machine.js';
import type { RolloutState } from './state.js';
import { hasLateNodes } from './view.js';

/** What a rollout that has ended still waits for. */
export interface Stragglers {
  readonly state: RolloutState;
  readonly nodes: ReadonlySet<string>;
  /** ms since the epoch. */
  readonly deadline: number | undefined;
}

/** Looks at all nodes of the rollout. */
export function stragglersOf(state: RolloutState): Stragglers {
  if (!hasLateNodes(state)) return { state, nodes: new Set(), deadline: undefined };
  const late = state.nodes.filter(({ status }) => status !== 'succeeded');
  return { state, nodes: new Set(late.map(({ node }) => node)), deadline: nextDeadline(state) };
}
