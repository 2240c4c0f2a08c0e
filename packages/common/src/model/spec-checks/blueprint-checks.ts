import { setImmediate } from 'node:timers/promises';
import { formatPath } from '../../base/config/describe-mistake.js';
import { isMapping } from '../../base/config/is-mapping.js';
import { pointer } from '../../base/config/validate.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import { messageOf } from '../../base/errors/message-of.js';
import { hasEnoughProblems, problemsError } from '../../base/errors/problems.js';
import { adapters } from '../adapters/adapters.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { withOffSite } from '../compiler/off-site.js';
import { withSharedData } from '../compiler/shared-data.js';
import { withBackendPort } from '../manifest/backend-ports.js';
import { type NodePlace, type ResolvedParams, resolveOnNodes } from '../manifest/resolve-params.js';
import { withReferencesAsText } from '../references/parameters.js';
import type { Params, Spec } from '../spec/spec.js';
import { renderTemplate } from '../template/render-template.js';

/** One line of the output of a blueprint's `checks`. */
export interface FailedCheck {
  /** Empty if the line doesn't start with a parameter. */
  readonly path: DocumentPath;
  readonly message: string;
}

/**
 * Runs a blueprint's `checks`, and those of its adapter, for
 * resolved parameters that fit its schemas. `services`: the names in the
 * spec. Throws `invalid_input` if the template can't be rendered.
 */
export async function failedChecks(
  blueprint: Blueprint,
  params: Params,
  services: readonly string[],
): Promise<FailedCheck[]> {
  const { checks, adapter } = blueprint;
  const context = { params: withReferencesAsText(blueprint, params), services };
  const rendered = typeof checks === 'object' ? await renderTemplate(checks.text, checks.name, context) : '';
  const lines = [
    ...((adapter && adapters[adapter].mistakes?.(context.params, services)) ?? []),
    ...rendered.split('\n'),
  ];
  return lines
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line) => {
      const [, place = '', message = ''] = /^(\S+): +(.*)$/.exec(line) ?? [];
      const path = pathIn(params, place.split('.'));
      return Object.hasOwn(params, path[0] ?? '') ? { path, message } : { path: [], message: line };
    });
}

/** Indexes of lists become numbers, and keys that contain dots are joined again. */
function pathIn(value: unknown, words: readonly string[]): DocumentPath {
  const [first, ...rest] = words;
  if (first === undefined) return [];
  if (Array.isArray(value) && /^\d+$/.test(first))
    return [Number(first), ...pathIn(value[Number(first)], rest)];
  if (!isMapping(value)) return words;
  const keys = words.map((_word, index) => words.slice(0, index + 1).join('.'));
  const key = keys.findLast((candidate) => Object.hasOwn(value, candidate));
  return key === undefined ? words : [key, ...pathIn(value[key], words.slice(keys.indexOf(key) + 1))];
}

/**
 * The names of the spec's services, joined, beside which these parameters have last passed. Checks see nothing else, and
 * a service that hasn't changed resolves to the same object again.
 */
const passedBeside = new WeakMap<ResolvedParams, string>();

/**
 * Runs the `checks` of the blueprints in a spec that `checkSpec` has accepted. Throws `invalid_input` with
 * the first problems and their positions in `source`, the spec's document.
 */
export async function runBlueprintChecks(
  spec: Spec,
  blueprints: BlueprintSet,
  nodes: readonly NodePlace[],
  source: YamlDocument,
): Promise<void> {
  const problems = [];
  const names = Object.keys(spec.services);
  const beside = names.join();
  // The checks of a login's blueprints are about what the user wrote.
  const { services } = withOffSite(withSharedData(spec, blueprints), blueprints);
  for (const [name, service] of Object.entries(services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined || (blueprint.checks ?? blueprint.adapter) === undefined) continue;
    const variants = resolveOnNodes(blueprint, withBackendPort(service, spec, blueprints), nodes);
    if (variants.every((variant) => passedBeside.get(variant) === beside)) continue;
    // Rendering never waits, so hundreds of services would hold up everything else.
    await setImmediate();
    const failures = await failedInVariants(blueprint, variants, names);
    if (failures.length === 0) for (const variant of variants) passedBeside.set(variant, beside);
    for (const failed of failures) {
      if (hasEnoughProblems(problems)) throw problemsError(problems, 'spec-invalid');
      const path = ['services', name, ...failed.path];
      const position = source.positionOf(path, failed.path.length === 0 ? 'key' : 'value');
      problems.push({ message: `${formatPath(path)}: ${failed.message}`, path: pointer(path), position });
    }
  }
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

/** Paths are within the service. A problem that only an override causes names the override. */
async function failedInVariants(
  blueprint: Blueprint,
  resolved: readonly ResolvedParams[],
  services: readonly string[],
): Promise<FailedCheck[]> {
  // A service without nodes may lack required parameters.
  const variants = resolved.filter(({ params }) =>
    Object.keys(blueprint.parameters).every((name) => Object.hasOwn(params, name)),
  );
  const results = new Map<string, readonly FailedCheck[]>();
  const found = new Map<string, FailedCheck>();
  for (const { params, sourceOf, overrides } of variants.toSorted(
    (a, b) => a.overrides.length - b.overrides.length,
  )) {
    const key = JSON.stringify(params);
    try {
      results.set(key, results.get(key) ?? (await failedChecks(blueprint, params, services)));
    } catch (thrown) {
      const message = `the checks of blueprint "${blueprint.name}" can't be rendered: ${messageOf(thrown)}`;
      return [{ path: ['blueprint'], message }];
    }
    for (const failed of results.get(key) ?? []) {
      const path = failed.path.length === 0 ? [] : sourceOf(failed.path);
      const identity = JSON.stringify([path, failed.message]);
      const isClear = overrides.length === 0 || overrides.some(([layer]) => layer === path[0]);
      const cause = isClear ? '' : ` (with ${overrides.map(formatPath).join(' and ')})`;
      if (!found.has(identity)) found.set(identity, { path, message: `${failed.message}${cause}` });
    }
  }
  return [...found.values()];
}
