import { didYouMean } from '../../base/config/nearest.js';
import { ShoalError, type SourcePosition } from '../../base/errors/shoal-error.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { failedChecks } from '../spec-checks/blueprint-checks.js';
import { usedVariables } from '../template/used-variables.js';
import { type BlueprintFiles, templatesFolder } from './blueprint-files.js';
import type { Finding } from './lint-blueprint.js';
import { sampleParams } from './sample-params.js';

const variables = ['params', 'services'];

/** Errors in a blueprint's `checks`: unknown variables, and a failure to render with sample parameters. */
export async function lintChecks(files: BlueprintFiles, blueprint: Blueprint): Promise<Finding[]> {
  const { checks } = blueprint;
  if (typeof checks !== 'object') return [];
  const file = `${files.place}/${templatesFolder}/${checks.name}`;
  const error = (message: string, at: Partial<SourcePosition> = {}): Finding => ({
    severity: 'error',
    message,
    position: { file, line: at.line ?? 1, column: at.column ?? 1 },
  });
  const unknown = (await usedVariables(checks.text)).flatMap(({ path: [root = ''], ...at }) => {
    const hint = didYouMean(root, variables) || `; checks see only ${variables.join(' and ')}`;
    return variables.includes(root) ? [] : [error(`undefined variable ${root}${hint}`, at)];
  });
  const { params, missing } = sampleParams(blueprint);
  if (unknown.length > 0 || missing.length > 0) return unknown;
  // Defaults are often empty lists, so the examples reach more of the template.
  const examples = sampleParams(blueprint, 'examples').params;
  try {
    for (const sample of [params, examples]) await failedChecks(blueprint, sample, ['sample']);
    return [];
  } catch (thrown) {
    return ShoalError.from(thrown).problems.map(({ message, position }) =>
      error(`${message} (rendered with sample parameters)`, position),
    );
  }
}
