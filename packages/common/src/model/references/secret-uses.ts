import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentities } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { parameterPlaces, type SchemaPlace, schemaPlaces } from '../blueprint/schema-places.js';
import { keyIn, type ParamLayer, paramLayers, resolveEachLayer } from '../manifest/resolve-params.js';
import { isSecretReference, secretReferences } from '../secrets/references.js';
import { isCredential, secretCounterpart, takesSecrets } from '../secrets/secret-variable.js';
import type { Params, Spec } from '../spec/spec.js';
import { addressesAmong } from './address-references.js';
import { referencesAmong, replaceCertificates } from './certificate-references.js';
import { joinedTextsAmong } from './joined-texts.js';
import { keyReferencesAmong } from './key-references.js';
import { type Exposure, exposuresOf, pem, textsOf } from './secret-exposures.js';
import { SecretTrace } from './secret-trace.js';

/** Warnings for users and authors of blueprints about the use of secret parameters. */

/**
 * Warnings for a spec: secret parameters that are set as plain text, and places where others can read a
 * secret.
 */
export async function secretWarnings(spec: Spec, blueprints: BlueprintSet): Promise<string[]> {
  // Searching and rendering templates is slow, and many services of a blueprint have the same parameters.
  const exposures = new Map<string, readonly Exposure[]>();
  const leaks = new Map<string, readonly string[]>();
  const warnings: string[] = [];
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) continue;
    warnings.push(...paramLayers(service).flatMap((layer) => plainValues(name, layer, blueprint)));
    for (const { params } of resolveEachLayer(blueprint, service)) {
      const places = secretPlaces(blueprint, params);
      const parameters = new Set(places.map(([parameter]) => String(parameter)));
      const kind = [service.blueprint, ...parameters].join(' ');
      const possible = exposures.get(kind) ?? exposuresOf(blueprint, parameters);
      exposures.set(kind, possible);
      if (possible.length === 0) continue;
      const key = JSON.stringify([service.blueprint, params]);
      const texts = leaks.get(key) ?? (await confirmed(possible, new SecretTrace(blueprint, params, places)));
      leaks.set(key, texts);
      warnings.push(...texts.map((text) => `services.${name}: ${text}`));
    }
  }
  return [...new Set(warnings)];
}

/** Warnings for a blueprint: places where others can read a secret parameter. */
export function secretExposures(blueprint: Blueprint): string[] {
  return exposuresOf(blueprint, new Set(secretParameters(blueprint))).flatMap(({ parameters, warning }) =>
    parameters.map(warning),
  );
}

/** The references to secrets, and the plain texts that stand for one. */
const secretPlaces = memoizeByIdentities((blueprint: Blueprint, params: Params): DocumentPath[] => {
  const plain = plainSecrets(blueprint, params).filter(({ value }) => typeof value === 'string');
  return [...secretReferences(params), ...plain].map(({ path }) => path);
});

/** A template can use a list or a mapping without ever printing the secret in it. */
async function confirmed(exposures: readonly Exposure[], trace: SecretTrace): Promise<string[]> {
  const warnings: string[] = [];
  for (const { templates, parameters, when, warning } of exposures) {
    if (when !== undefined && !(await trace.holds(when))) continue;
    const places = (await trace.placesIn(templates)).filter(([first]) => parameters.includes(String(first)));
    warnings.push(...places.map((path) => warning(path.join('.'))));
  }
  return warnings;
}

function secretParameters(blueprint: Blueprint): string[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]) =>
    schema.secret === true ? [name] : [],
  );
}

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

/** The places with a plain secret, and the others that look like one. Each plan asks for those of all services. */
const plainPlaces = memoizeByIdentities((blueprint: Blueprint, params: Params) => {
  const known = plainSecrets(blueprint, params).map((place) => place.path);
  const guessed = plainCredentials(blueprint, params).filter(
    (place) => !known.some((above) => above.every((key, at) => key === place[at])),
  );
  return { known, guessed };
});

function plainValues(service: string, { path, params }: ParamLayer, blueprint: Blueprint): string[] {
  const nameOf = (place: DocumentPath): string => ['services', service, ...path, ...place].join('.');
  const advice = 'but the spec contains it as plain text; use { secret: NAME }';
  const { known, guessed } = plainPlaces(blueprint, params);
  return [
    ...known.map((place) => `${nameOf(place)} is a secret, ${advice} (shoal secret set NAME)`),
    ...guessed.map((place) => {
      const other = secretCounterpart(blueprint.parameters, String(place[0]));
      return `${nameOf(place)} looks like a secret, ${advice}${other ? ` in ${other}` : ''} (shoal secret set NAME)`;
    }),
  ];
}

/** A blueprint can't mark the entries that users name themselves, such as variables and headers. */
function plainCredentials(blueprint: Blueprint, params: Params): DocumentPath[] {
  return parameterPlaces(blueprint, params).flatMap(({ path, schema, value }) =>
    Object.entries(isMapping(schema['additionalProperties']) && isMapping(value) ? value : {})
      .filter(
        ([name, text]) => typeof text === 'string' && isCredential(name, text) && takesSecrets(path.at(-1)),
      )
      .map(([name]) => [...path, name]),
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
