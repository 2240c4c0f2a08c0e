import { formatPath } from '../../base/config/describe-mistake.js';
import { pointer } from '../../base/config/validate.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { templateParameters } from '../adapters/adapters.js';
import type { Blueprint, LogSource } from '../blueprint/blueprint.js';
import type { DropinStep, FileStep, Step } from '../blueprint/step.js';
import { schemaMistakes } from '../references/parameters.js';
import { checkCondition } from '../template/condition.js';
import { variableCycle } from '../template/order-variables.js';
import { checkTemplate } from '../template/render-template.js';
import { textsOf } from '../template/template-texts.js';
import { checkContainer } from './check-container.js';
import { keywordMistakes } from './keyword-mistakes.js';

/** Parts of a blueprint that can contain templates. */
export const templated = [
  'variables',
  'steps',
  'process',
  'ports',
  'replaces',
  'follows',
  'publishes',
  'addresses',
  'health',
  'metrics',
  'logs',
  'drain',
  'reports',
  'actions',
  'tasks',
] as const;

/**
 * Finds all problems that the schema can't express, in a blueprint that fits it. Template files are checked
 * when they are read.
 */
export async function checkBlueprint(document: YamlDocument, blueprint: Blueprint): Promise<Problem[]> {
  const problems: Problem[] = [];
  const report: Report = (path, message, part = 'value') => {
    problems.push({ message, path: pointer(path), position: document.positionOf(path, part) });
  };
  for (const [name, schema] of Object.entries(blueprint.parameters)) {
    for (const mistake of schemaMistakes(schema, ['parameters', name])) {
      report(mistake.path, mistake.message, mistake.part);
    }
  }
  for (const { path, message } of keywordMistakes(blueprint)) report(path, message);
  checkSteps(blueprint.steps, report);
  for (const { path, message } of await checkContainer(blueprint)) report(path, message);
  await checkVariables(blueprint, report);
  for (const [index, source] of (blueprint.logs ?? []).entries()) checkLog(source, ['logs', index], report);
  for (const kind of ['report', 'action'] as const) {
    const names = (blueprint[`${kind}s`] ?? []).map(({ name }) => name);
    for (const [index, name] of names.entries())
      if (names.indexOf(name) !== index) report([`${kind}s`, index, 'name'], `duplicate ${kind} "${name}"`);
  }
  checkActions(blueprint, report);
  checkTaskRunner(blueprint, report);
  const { from } = blueprint.drain ?? {};
  if (from !== undefined && !blueprint.steps.some(({ id }) => id === from))
    report(['drain', 'from'], `expected the id of a step, found "${from}"`);
  for (const member of templated) {
    for (const { path, text } of textsOf(blueprint[member], [member])) {
      for (const message of await checkText(path, text, blueprint)) report(path, message);
    }
  }
  return problems;
}

async function checkVariables(blueprint: Blueprint, report: Report): Promise<void> {
  const cycle = await variableCycle(blueprint.variables ?? {});
  if (cycle === undefined) return;
  report(
    ['variables', cycle[0] ?? ''],
    `variables refer to each other in a cycle: ${cycle.join(' -> ')}`,
    'key',
  );
}

type Report = (path: DocumentPath, message: string, part?: 'key' | 'value') => void;

function checkActions({ actions = [], health }: Blueprint, report: Report): void {
  for (const [index, action] of actions.entries()) {
    const { node, previews, previewExitCode, confirm, revealsSecrets, output, role } = action;
    const needs = (key: string, what: string) => report(['actions', index, key], `"${key}" needs ${what}`);
    if (node === 'primary' && health?.primary === undefined)
      needs('node', '"health.primary" to find the primary');
    if (previews && confirm === undefined) needs('previews', '"confirm"');
    if (previewExitCode !== undefined && !previews) needs('previewExitCode', '"previews"');
    if (output !== undefined && role !== 'admin') needs('output', '"role: admin"');
    if (revealsSecrets && role !== 'admin') needs('revealsSecrets', '"role: admin"');
  }
}

function checkTaskRunner({ tasks, steps, parameters }: Blueprint, report: Report): void {
  if (tasks === undefined) return;
  if (!steps.some(({ id, when }) => id === tasks.before && when === undefined))
    report(['tasks', 'before'], `expected the id of a step without "when", found "${tasks.before}"`);
  for (const [index, name] of tasks.version.entries())
    if (!Object.hasOwn(parameters, name)) report(['tasks', 'version', index], `unknown parameter "${name}"`);
}

function checkSteps(steps: readonly Step[], report: Report): void {
  const first = new Map<string, number>();
  for (const [index, step] of steps.entries()) {
    const path = ['steps', index];
    const earlier = first.get(step.id);
    if (earlier !== undefined)
      report([...path, 'id'], `duplicate step id "${step.id}", which steps[${earlier}] already has`);
    else first.set(step.id, index);
    for (const mistake of stepMistakes(step)) {
      report([...path, ...mistake.at], `step "${step.id}": ${mistake.message}`);
    }
    if (step.type === 'service' && index !== steps.length - 1) {
      report(path, `step "${step.id}": the service step must be the last one`);
    }
  }
}

/** Whether a step writes text from the blueprint to the host. */
export function hasText(step: Step): step is DropinStep | FileStep {
  return step.type === 'file' || step.type === 'dropin';
}

function stepMistakes(step: Step): { at: DocumentPath; message: string }[] {
  if (hasText(step)) return exactlyOne(step, ['content', 'template']);
  if (step.type === 'wait') return exactlyOne(step, ['port', 'url', 'command']);
  return [];
}

function exactlyOne(holder: object, keys: readonly string[]): { at: DocumentPath; message: string }[] {
  const given = keys.filter((key) => key in holder);
  if (given.length === 1) return [];
  const found = given.length === 0 ? 'none' : given.map(quoted).join(' and ');
  return [{ at: [], message: `expected exactly one of ${listed(keys.map(quoted))}, found ${found}` }];
}

function quoted(key: string): string {
  return `"${key}"`;
}

function listed(words: readonly string[]): string {
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

function checkLog(source: LogSource, path: DocumentPath, report: Report): void {
  if (source.traffic !== undefined && (source.parser ?? 'plain') === 'plain') {
    report(
      [...path, 'traffic'],
      `log source "${source.source}": "traffic" needs parsed fields, so set a "parser" other than "plain"`,
    );
  }
  if (source.bounded === true && source.file === undefined)
    report([...path, 'bounded'], `log source "${source.source}": "bounded" needs a "file"`);
  for (const { message } of exactlyOne(source, ['file', 'unit', 'stdout', 'container'])) {
    report(path, `log source "${source.source}": ${message}`);
  }
}

async function checkText(path: DocumentPath, text: string, blueprint: Blueprint): Promise<string[]> {
  if (path.at(-1) === 'when') {
    const problem = await checkCondition(text);
    return problem === undefined ? [] : [problem.message];
  }
  if (!/\{[{%]/.test(text)) return [];
  const problems = await checkTemplate(text, 'template', templateParameters(blueprint));
  return problems.map((problem) => `${formatPath(path)}: template: ${problem.message}`);
}
