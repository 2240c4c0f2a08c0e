import { isMapping } from '../../base/config/is-mapping.js';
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

/** The `when` of parts that bring a whole program, and whether it holds. */
const optionalPrograms: Readonly<Record<string, (params: Params) => unknown>> = {
  'params.offSite.url': ({ offSite }) => isMapping(offSite) && offSite['url'],
  'params.offSite.isLocal': ({ offSite }) => isMapping(offSite) && offSite['isLocal'],
  'params.offSite.isGuarded': ({ offSite }) => isMapping(offSite) && offSite['isGuarded'],
  "params.phpRoot != ''": ({ phpRoot }) => phpRoot,
};

/** Leaves out the parts of such a program unless the service uses it, or it would be in each manifest. */
export function withoutUnusedPrograms<Part extends { readonly when?: string }>(
  parts: readonly Part[],
  params: Params,
): readonly Part[] {
  return parts.filter(
    ({ when = '' }) => !Object.hasOwn(optionalPrograms, when) || optionalPrograms[when]?.(params),
  );
}
