import type { Blueprint } from '../blueprint/blueprint.js';
import { referencedValue } from '../blueprint/parameter-reference.js';
import type { Step } from '../blueprint/step.js';
import { withDuration } from '../manifest/time-limits.js';
import type { Params } from '../spec/spec.js';

/** A blueprint's steps as agents get them: with plain timeouts, one step for each package, and `isPreparation`. */
export function compileSteps({ steps, drain }: Pick<Blueprint, 'steps' | 'drain'>, params: Params): Step[] {
  const drainsAt = steps.findIndex(({ id }) => id === drain?.from);
  return steps.flatMap((written, index): Step | Step[] => {
    const timed = withDuration(written, 'timeout', params);
    const mayReplaceProgram = written.type === 'package' && written.version !== undefined;
    const step: Step = index < drainsAt && !mayReplaceProgram ? { ...timed, isPreparation: true } : timed;
    if (step.type !== 'package') return step;
    const names = referencedValue(step.name, params);
    if (!Array.isArray(names)) return step;
    return names.map((name, at) => ({ ...step, id: `${step.id}-${at + 1}`, name: String(name) }));
  });
}
