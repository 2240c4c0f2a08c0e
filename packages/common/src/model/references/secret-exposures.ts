import { adapters } from '../adapters/adapters.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { DropinStep, FileStep, Step } from '../blueprint/step.js';
import { templatesOf } from '../template/template-texts.js';

/** How a certificate or a key in PEM begins. */
export const pem = '-----BEGIN';

/** A part of a blueprint that others can read, and whose templates use secret parameters. */
export interface Exposure {
  readonly templates: readonly string[];
  /** Those that they use, directly or through a variable. */
  readonly parameters: readonly string[];
  /** The condition of its step, unless that depends on a secret or on the host. */
  readonly when?: string | undefined;
  /** `parameter`: its name, or a path in it. */
  readonly warning: (parameter: string) => string;
}

/** Something that others can read, with its templates at any depth. */
type Readable = readonly [value: unknown, what: string, risk: string];

const inProcessList = 'every user on the host can see it (ps)';
const inLogs = ': access logs may repeat it';

/** Finds them by reading the templates. Whether a value really gets there shows only when they are rendered. */
export function exposuresOf(blueprint: Blueprint, secrets: ReadonlySet<string>): Exposure[] {
  if (secrets.size === 0) return [];
  const used = usedIn(blueprint, secrets);
  const exposure = ([value, what, risk]: Readable, when?: string): Exposure[] => {
    const parameters = used(value);
    const warning = (name: string) => `${what} contains the secret parameter "${name}"${risk}`;
    return parameters.length === 0 ? [] : [{ templates: [...textsOf(value)], parameters, when, warning }];
  };
  const isKnown = (when = '') =>
    !/\b(facts|supervisor|node|members|lease|service)\b/.test(when) && used(`{{ ${when} }}`).length === 0;
  return [
    ...blueprint.steps.flatMap((step) =>
      readableIn(step).flatMap(([value, what, risk]) =>
        exposure([value, `step ${step.id}: ${what}`, risk], isKnown(step.when) ? step.when : undefined),
      ),
    ),
    ...readableOutsideSteps(blueprint).flatMap((readable) => exposure(readable)),
  ];
}

function readableOutsideSteps({ process, health, metrics }: Blueprint): Readable[] {
  const { entrypoint, command, environment, healthCommand, startCheck, reloadCheck } =
    process.container ?? {};
  return [
    [process.command, "the process's command line", `: ${inProcessList}; use its environment or a file`],
    [
      [entrypoint, command, environment, healthCommand, startCheck, reloadCheck],
      "the container's command or environment",
      `: nodes will refuse it; use the container's "secrets"`,
    ],
    [[health?.url, metrics?.map(({ url }) => url)], 'a URL of the health check or of metrics', inLogs],
  ];
}

function readableIn(step: Step): Readable[] {
  switch (step.type) {
    case 'file': {
      const mode = step.mode ?? '0644';
      const risk = `, and its mode ${mode} lets every user on the host read it; use no secret there, or a blueprint with the mode 0600 or 0640`;
      return (Number.parseInt(mode, 8) & 0o004) === 0 ? [] : [[textOf(step), 'the file', risk]];
    }
    case 'dropin': {
      const risk =
        ', and every user on the host can read it; refer to a file with mode 0600 instead (EnvironmentFile=)';
      return [[textOf(step), 'the drop-in', risk]];
    }
    case 'exec':
    case 'wait':
    case 'download':
      return [
        [commandsOf(step), 'the command line', `: ${inProcessList}; use an environment or a file`],
        ['url' in step ? step.url : undefined, 'the URL', inLogs],
      ];
    default:
      return [];
  }
}

function textOf(step: DropinStep | FileStep): string | undefined {
  return typeof step.template === 'object' ? step.template.text : step.content;
}

function commandsOf(step: Step): unknown {
  if (step.type === 'exec') return [step.command, step.check, step.undo];
  return step.type === 'wait' ? step.command : undefined;
}

/** Returns a function that finds the secret parameters that the texts within a value use. */
function usedIn(blueprint: Blueprint, secrets: ReadonlySet<string>): (value: unknown) => string[] {
  const variables = new Map<string, Set<string>>();
  const inputs = blueprint.adapter ? adapters[blueprint.adapter].inputs : [];
  const direct = (text: string) =>
    [...secrets].filter((name) => uses(text, name) || (inputs.includes(name) && uses(text, 'compiled')));
  const entries = Object.entries(blueprint.variables ?? {});
  const namesOf = (text: string) =>
    new Set([
      ...direct(text),
      ...entries.flatMap(([variable]) =>
        new RegExp(`\\b${variable}\\b`).test(templatesOf(text)) ? [...(variables.get(variable) ?? [])] : [],
      ),
    ]);
  // Repeat this once per variable, to follow all indirect uses.
  for (let round = 0; round < entries.length; round += 1) {
    for (const [variable, text] of entries) {
      // A variable that tests a parameter for PEM holds the path of its file.
      const isPath = (name: string) => text.includes(`if params.${name} contains '${pem}'`);
      variables.set(variable, new Set([...namesOf(text)].filter((name) => !isPath(name))));
    }
  }
  return (value) => [...new Set([...textsOf(value)].flatMap((text) => [...namesOf(text)]))];
}

/** Whether a text uses a parameter. Using `params` as a whole means using all of them. */
function uses(text: string, parameter: string): boolean {
  const templates = templatesOf(text);
  if (new RegExp(`\\bparams\\.${parameter}\\b|\\bparams\\[\\s*["']${parameter}["']\\s*\\]`).test(templates))
    return true;
  return /\bparams\b(?!\.|\s*\[\s*["'])/.test(templates);
}

/** The texts within a value, at any depth. */
export function* textsOf(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value;
  else if (typeof value === 'object' && value !== null) {
    for (const member of Object.values(value)) yield* textsOf(member);
  }
}
