import { formatPath } from '../../base/config/describe-mistake.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem, SourcePosition } from '../../base/errors/shoal-error.js';
import { templateParameters } from '../adapters/adapters.js';
import type { LoadedBlueprint } from '../blueprint/blueprint-set.js';
import type { FileStep, Step } from '../blueprint/step.js';
import { secretExposures } from '../references/secret-uses.js';
import { unknownName } from '../template/template-names.js';
import { textsOf } from '../template/template-texts.js';
import { type UsedVariable, usedInCondition, usedVariables } from '../template/used-variables.js';
import { type BlueprintFiles, templatesFolder } from './blueprint-files.js';
import { templated } from './check-blueprint.js';
import { lintChecks } from './lint-checks.js';
import { inspectBlueprint } from './parse-blueprint.js';
import { sampleParams } from './sample-params.js';

/**
 * A finding about a blueprint. `error`: it can't be used or can't work. `warning`: it works, but could be
 * better.
 */
export interface Finding extends Problem {
  readonly severity: 'error' | 'warning';
}

/** The findings, and the blueprint if it can be checked further. */
export interface LintResult {
  /** Absent when there are errors. */
  readonly blueprint?: LoadedBlueprint;
  /** The `blueprint.yaml`, for positions of further findings. */
  readonly document?: YamlDocument;
  readonly findings: readonly Finding[];
}

/**
 * Checks a blueprint without a host: errors that prevent loading it, unknown names in templates, and missing
 * good practices.
 */
export async function lintBlueprint(files: BlueprintFiles): Promise<LintResult> {
  const { document, blueprint, problems } = await inspectBlueprint(files);
  const errors = problems.map((problem): Finding => ({ ...problem, severity: 'error' }));
  if (blueprint === undefined || document === undefined) return { findings: errors };
  const uses = await usesOf(files, document, blueprint);
  const known = new Set(errors.map(({ message }) => message));
  for (const finding of unknownNames(uses, blueprint)) {
    // Loading has already reported unknown parameters.
    if (![...known].some((message) => message.endsWith(finding.message))) errors.push(finding);
  }
  if (errors.length === 0) errors.push(...(await lintChecks(files, blueprint)));
  const warnings = warningsOf(files, document, blueprint, uses);
  if (errors.length > 0) return { document, findings: [...errors, ...warnings] };
  return { blueprint, document, findings: [...warnings, ...untried(document, blueprint)] };
}

/** A variable and where it is used. */
interface Use extends UsedVariable {
  readonly position: SourcePosition;
  /** Names that are defined only here. */
  readonly here: readonly string[];
  /** The start of messages: the path, if it is in `blueprint.yaml`. */
  readonly prefix: string;
}

async function usesOf(
  files: BlueprintFiles,
  document: YamlDocument,
  blueprint: LoadedBlueprint,
): Promise<Use[]> {
  const uses: Use[] = [];
  const written = document.value as LoadedBlueprint;
  for (const member of templated) {
    for (const { path, text } of textsOf(written[member], [member])) {
      const found = path.at(-1) === 'when' ? await usedInCondition(text) : await usedVariables(text);
      const place = {
        position: document.positionOf(path),
        prefix: `${formatPath(path)}: `,
        here: namesAt(path),
      };
      uses.push(...found.map((use) => ({ ...use, ...place })));
    }
  }
  for (const step of blueprint.steps) {
    if (!('template' in step) || typeof step.template !== 'object') continue;
    const file = `${files.place}/${templatesFolder}/${step.template.name}`;
    for (const use of await usedVariables(step.template.text)) {
      const { line, column } = use;
      uses.push({ ...use, position: { file, line, column }, prefix: '', here: ['digest'] });
    }
  }
  return uses;
}

/** `digest` is defined in the text of a file, `staged` in its validation, `host` in `addresses`. */
function namesAt(path: DocumentPath): string[] {
  if (path[0] === 'addresses') return ['host'];
  if (path[0] !== 'steps') return [];
  if (path[2] === 'content') return ['digest'];
  return path[2] === 'validate' ? ['staged'] : [];
}

function unknownNames(uses: readonly Use[], blueprint: LoadedBlueprint): Finding[] {
  const own = {
    parameters: Object.keys(templateParameters(blueprint)),
    variables: Object.keys(blueprint.variables ?? {}),
    files: blueprint.steps.map(({ id }) => id),
  };
  const found = new Map<string, Finding>();
  for (const { path, position, prefix, here } of uses) {
    const message = unknownName(path, { ...own, here });
    if (message === undefined) continue;
    found.set(`${position.file}:${position.line}:${position.column}:${message}`, {
      severity: 'error',
      message: `${prefix}${message}`,
      position,
    });
  }
  return [...found.values()];
}

function warningsOf(
  files: BlueprintFiles,
  document: YamlDocument,
  blueprint: LoadedBlueprint,
  uses: readonly Use[],
): Finding[] {
  const warnings: Finding[] = [];
  const warn = (message: string, path: DocumentPath, part: 'key' | 'value' = 'key') => {
    warnings.push({ severity: 'warning', message, position: document.positionOf(path, part) });
  };
  if (blueprint.health === undefined && blueprint.process.container?.healthCommand === undefined)
    warn('no "health": a change that breaks the service can\'t be detected', []);
  for (const [index, step] of blueprint.steps.entries()) {
    if (step.type === 'file' && step.notify !== undefined && !isJudged(step, blueprint.steps))
      warn(`step "${step.id}": no "validate": a bad file is found only when the service fails`, [
        'steps',
        index,
      ]);
    if (step.type === 'exec' && step.check === undefined)
      warn(`step "${step.id}": no "check": the command runs again after every change of the spec`, [
        'steps',
        index,
      ]);
  }
  for (const name of Object.keys(blueprint.parameters)) {
    const used = uses.some(({ path }) => path[0] === 'params' && (path[1] === name || path[1] === undefined));
    if (!used) warn(`parameter "${name}" isn't used`, ['parameters', name]);
  }
  const taken = new Set(
    [...blueprint.steps, { template: blueprint.checks }].flatMap((user) => templateOf(user)),
  );
  for (const name of files.texts.keys()) {
    const own = name.slice(templatesFolder.length + 1);
    if (name.startsWith(`${templatesFolder}/`) && !taken.has(own))
      warnings.push({
        severity: 'warning',
        message: 'no step uses this template',
        position: { file: `${files.place}/${name}`, line: 1, column: 1 },
      });
  }
  const odd = [...document.oddTexts(), ...document.misreadJson().map(({ problem }) => problem)];
  warnings.push(...odd.map((problem): Finding => ({ ...problem, severity: 'warning' })));
  for (const exposure of secretExposures(blueprint)) warn(exposure, ['parameters']);
  return warnings;
}

/**
 * Parameters without a usable sample value. Only for valid blueprints, because values are checked against the
 * schemas.
 */
function untried(document: YamlDocument, blueprint: LoadedBlueprint): Finding[] {
  return sampleParams(blueprint).missing.map((name) => ({
    severity: 'warning',
    message: `parameter "${name}" has no default and no valid "examples", so test rendering was skipped`,
    position: document.positionOf(['parameters', name], 'key'),
  }));
}

/**
 * Whether a file is validated: by its own command, by another file that includes it, or before the process
 * restarts.
 */
function isJudged({ id, validate }: FileStep, steps: readonly Step[]): boolean {
  const judges = steps.flatMap((step) => ('validate' in step ? [step] : []));
  const named = `files.${id}.staged`;
  return (
    validate !== undefined ||
    judges.some(
      ({ type, validate: words = [] }) => type === 'service' || words.some((word) => word.includes(named)),
    )
  );
}

function templateOf(step: object): string[] {
  const { template } = step as { template?: { readonly name: string } };
  return template === undefined ? [] : [template.name];
}
