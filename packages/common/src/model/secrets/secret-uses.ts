import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { type SchemaPlace, schemaPlaces } from '../blueprint/schema-places.js';
import type { DropinStep, FileStep, Step } from '../blueprint/step.js';
import { referencesAmong, replaceCertificates } from '../certificates/certificate-references.js';
import { keyIn, type ParamLayer, paramLayers, resolveLayers } from '../manifest/resolve-params.js';
import { addressesAmong } from '../references/address-references.js';
import { joinedTextsAmong } from '../references/joined-texts.js';
import { keyReferencesAmong } from '../signing-keys/key-references.js';
import type { Params, Spec } from '../spec/spec.js';
import { isSecretReference, secretReferences } from './references.js';

/** Warnings for users and authors of blueprints about the use of secret parameters. */

/**
 * Warnings for a spec: secret parameters that are set as plain text, and places where others can read a
 * secret.
 */
export function secretWarnings(spec: Spec, blueprints: BlueprintSet): string[] {
  // Searching a blueprint's templates is slow, and most of its services have the same secret parameters.
  const exposed = new Map<string, readonly string[]>();
  const warnings = Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    const layers = paramLayers(service);
    const given = layers.flatMap((layer) =>
      Object.entries(resolveLayers(blueprint, [layer]).params).flatMap(([parameter, value]) =>
        [...secretReferences(value)].length > 0 ? [parameter] : [],
      ),
    );
    const secrets = new Set([...secretParameters(blueprint), ...given]);
    const key = [service.blueprint, ...secrets].join(' ');
    const texts = exposed.get(key) ?? exposures(blueprint, secrets);
    exposed.set(key, texts);
    return [
      ...layers.flatMap((layer) => plainValues(name, layer, blueprint)),
      ...texts.map((text) => `services.${name}: ${text}`),
    ];
  });
  return [...new Set(warnings)];
}

/** Warnings for a blueprint: places where others can read a secret parameter. */
export function secretExposures(blueprint: Blueprint): string[] {
  return exposures(blueprint, new Set(secretParameters(blueprint)));
}

function secretParameters(blueprint: Blueprint): string[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]) =>
    schema.secret === true ? [name] : [],
  );
}

const pem = '-----BEGIN';
const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

type PlainPlace = Pick<SchemaPlace, 'path' | 'value'>;

/** The places with plain text within a secret parameter, or within a secret part of one, or with a private key. */
export function plainSecrets(blueprint: Blueprint, params: Params): PlainPlace[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]): PlainPlace[] => {
    const key = keyIn(params, name, schema);
    if (key === undefined) return [];
    const marked = schemaPlaces(schema, params[key], [key]).filter(
      (place) => place.schema['secret'] === true && isPlain(place),
    );
    const hasKey = marked.length === 0 && [...textsOf(params[key])].some((text) => privateKey.test(text));
    return hasKey ? [{ path: [key], value: params[key] }] : marked;
  });
}

function plainValues(service: string, { path, params }: ParamLayer, blueprint: Blueprint): string[] {
  return plainSecrets(blueprint, params).map(
    (place) =>
      `${['services', service, ...path, ...place.path].join('.')} is a secret, but the spec contains it as plain text; use { secret: NAME } (shoal secret set NAME)`,
  );
}

function isPlain({ schema, value }: SchemaPlace): boolean {
  // A parameter for PEM may name a file instead.
  if (String(schema['pattern']).includes(pem) && typeof value === 'string' && value.startsWith('/'))
    return false;
  const places = schemaPlaces(schema, value, []);
  const withSecrets = joinedTextsAmong(places).filter(({ parts }) => parts.some(isSecretReference));
  const references = [
    ...referencesAmong(places),
    ...keyReferencesAmong(places),
    ...addressesAmong(places),
    ...withSecrets,
  ];
  return holdsPlainText(replaceCertificates(value, references, () => ''));
}

function holdsPlainText(value: unknown): boolean {
  if (typeof value === 'string') return value !== '';
  if (typeof value !== 'object' || value === null || isSecretReference(value)) return false;
  return Object.values(value).some(holdsPlainText);
}

function exposures(blueprint: Blueprint, secrets: ReadonlySet<string>): string[] {
  if (secrets.size === 0) return [];
  const used = usedIn(blueprint, secrets);
  const found = blueprint.steps.flatMap((step) => stepExposures(step, used));
  const { command = [] } = blueprint.process;
  for (const name of used(command))
    found.push(
      `the process's command line contains the secret parameter "${name}": every user on the host can see it (ps); use its environment or a file`,
    );
  const {
    entrypoint,
    environment,
    healthCommand,
    reloadCheck,
    command: words,
  } = blueprint.process.container ?? {};
  for (const name of used([entrypoint, words, environment, healthCommand, reloadCheck]))
    found.push(
      `the container's command or environment contains the secret parameter "${name}": nodes will refuse it; use the container's "secrets"`,
    );
  for (const name of used([blueprint.health?.url, blueprint.metrics?.map(({ url }) => url)])) {
    found.push(
      `a URL of the health check or of metrics contains the secret parameter "${name}": access logs may repeat it`,
    );
  }
  return found;
}

/** Finds the secret parameters that the texts within a value use, directly or through a variable. */
type UsedIn = (value: unknown) => string[];

function stepExposures(step: Step, used: UsedIn): string[] {
  const warnings = (value: unknown, what: (name: string) => string) =>
    used(value).map((name) => `step ${step.id}: ${what(name)}`);
  switch (step.type) {
    case 'file': {
      const mode = step.mode ?? '0644';
      if ((Number.parseInt(mode, 8) & 0o004) === 0) return [];
      return warnings(
        textOf(step),
        (name) =>
          `${holds('file', name)}, and its mode ${mode} lets every user on the host read it; use 0600 or 0640`,
      );
    }
    case 'dropin':
      return warnings(
        textOf(step),
        (name) =>
          `${holds('drop-in', name)}, and every user on the host can read it; refer to a file with mode 0600 instead (EnvironmentFile=)`,
      );
    case 'exec':
    case 'wait':
    case 'download':
      return [
        ...warnings(
          commandsOf(step),
          (name) =>
            `${holds('command line', name)}: every user on the host can see it (ps); use an environment or a file`,
        ),
        ...warnings(
          'url' in step ? step.url : undefined,
          (name) => `${holds('URL', name)}: access logs may repeat it`,
        ),
      ];
    default:
      return [];
  }
}

function holds(what: string, parameter: string): string {
  return `the ${what} contains the secret parameter "${parameter}"`;
}

function textOf(step: DropinStep | FileStep): string | undefined {
  return typeof step.template === 'object' ? step.template.text : step.content;
}

function commandsOf(step: Step): unknown {
  if (step.type === 'exec') return [step.command, step.check, step.undo];
  return step.type === 'wait' ? step.command : undefined;
}

function usedIn(blueprint: Blueprint, secrets: ReadonlySet<string>): UsedIn {
  const variables = new Map<string, Set<string>>();
  const direct = (text: string) => [...secrets].filter((name) => uses(text, name));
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

/** The template expressions in a text. */
export function templatesOf(text: string): string {
  return [...text.matchAll(/\{[{%][\s\S]*?[}%]\}/g)].map(([template]) => template).join('\n');
}

function* textsOf(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value;
  else if (typeof value === 'object' && value !== null) {
    for (const member of Object.values(value)) yield* textsOf(member);
  }
}
