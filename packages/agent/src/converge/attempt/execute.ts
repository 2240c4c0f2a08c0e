import { type ChangeState, type Findings, nextPhase, type PlannedPhase } from './plan.js';

/** Runs one phase. It passes what it finds to `found`. */
export type RunPhase = (
  planned: PlannedPhase,
  found: (findings: Findings) => void,
  state: ChangeState,
) => unknown;

/** Runs the phases of a plan that are due, from its start. An error ends it. */
export async function execute(
  plan: readonly PlannedPhase[],
  known: Partial<ChangeState>,
  run: RunPhase,
): Promise<ChangeState> {
  let state: ChangeState = { done: [], ...known, position: 0, isOutdated: false };
  const found = (findings: Findings): void => {
    state = { ...state, ...findings };
  };
  for (let next = nextPhase(plan, state); next !== undefined; next = nextPhase(plan, state)) {
    await run(next, found, state);
    state = { ...state, position: plan.indexOf(next) + 1, done: [...new Set([...state.done, next.phase])] };
  }
  return state;
}
