import { formatPath } from '../../base/config/describe-mistake.js';
import { didYouMean } from '../../base/config/nearest.js';
import { findMistakes, type Mistake } from '../../base/config/schema-mistakes.js';
import { pointer } from '../../base/config/validate.js';
import { compileSchema, ownKeywords, schemaRules, type Validator } from '../../base/config/validator.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import {
  certificateReferences,
  referencesAmong,
  replaceCertificates,
} from '../certificates/certificate-references.js';
import { type PlacedReference, replaceReferences, secretReferences } from '../secrets/references.js';
import { keyReferencesAmong, signingKeyReferences } from '../signing-keys/key-references.js';
import type { Params } from '../spec/spec.js';
import type { Blueprint, ParameterSchema } from './blueprint.js';
import { schemaPlaces } from './schema-places.js';

const validators = new WeakMap<ParameterSchema, Validator<unknown>>();

/** Keywords that a parameter's schema can use, for suggestions. */
const keywords = [
  ...Object.keys(ownKeywords),
  ...['type', 'description', 'default', 'examples', 'enum', 'const', 'pattern', 'minLength', 'maxLength'],
  ...['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
  ...['items', 'minItems', 'maxItems', 'uniqueItems', 'properties', 'required', 'additionalProperties'],
  ...['propertyNames', 'minProperties', 'maxProperties'],
];

/**
 * Checks a parameter's value against its schema, which `schemaMistakes` has accepted. `base`: the path of the
 * value. References to secrets, certificates and signing keys are accepted wherever text is allowed, because
 * their text isn't known here.
 */
export function parameterMistakes(schema: ParameterSchema, value: unknown, base: DocumentPath): Mistake[] {
  const secrets = [...secretReferences(value)];
  const places = schemaPlaces(schema, value, []);
  const [certificates, keys] = [referencesAmong(places), keyReferencesAmong(places)];
  if (secrets.length + certificates.length + keys.length === 0) return mistakesOf(schema, value, base);
  const among = (references: readonly PlacedReference[]) =>
    new Set(references.map(({ path }) => pointer([...base, ...path])));
  const [atSecrets, atCertificates, atKeys] = [among(secrets), among(certificates), among(keys)];
  const nameOf = ({ name }: PlacedReference) => name;
  const texts = replaceReferences(replaceCertificates(value, [...certificates, ...keys], nameOf), nameOf);
  return mistakesOf(schema, texts, base, (mistake) => {
    const found = (what: string) => [
      { ...mistake, message: mistake.message.replace(/found (a string|string ").*$/, `found ${what}`) },
    ];
    if (mistake.part === 'key') return [mistake];
    const place = pointer(mistake.path);
    if (atSecrets.has(place)) return mistake.keyword === 'type' ? found('a secret, which is text') : [];
    if (atCertificates.has(place)) return mistake.keyword === 'enum' ? found('a certificate') : [];
    if (atKeys.has(place)) return mistake.keyword === 'enum' ? found('a signing key') : [];
    return [mistake];
  });
}

/** Resolved parameters in which each reference to a secret, certificate or signing key is a text that names it. */
export function withReferencesAsText(blueprint: Pick<Blueprint, 'parameters'>, params: Params): Params {
  const certificates = certificateReferences(blueprint, params);
  const texts = replaceCertificates(params, certificates, ({ name }) => `{ certificate: ${name} }`);
  const keys = signingKeyReferences(blueprint, params);
  const withKeys = replaceCertificates(
    texts,
    keys,
    ({ name, isPublic }) => `{ signingKey: ${name}${isPublic ? ', public: true' : ''} }`,
  );
  return replaceReferences(withKeys, ({ name }) => `{ secret: ${name} }`);
}

function mistakesOf(
  schema: ParameterSchema,
  value: unknown,
  base: DocumentPath,
  revise?: (mistake: Mistake) => Mistake[],
): Mistake[] {
  let validator = validators.get(schema);
  if (validator === undefined) {
    validator = compileSchema(schema);
    validators.set(schema, validator);
  }
  return findMistakes(validator, value, base, undefined, revise);
}

/** Checks a parameter's schema, including its default. `base`: the path of the schema. */
export function schemaMistakes(schema: ParameterSchema, base: DocumentPath): Mistake[] {
  const broken = findMistakes(schemaRules, schema, base);
  if (broken.length > 0) return broken;
  try {
    const mistakes = parameterMistakes(schema, schema.default, [...base, 'default']);
    return schema.default === undefined ? [] : mistakes;
  } catch (thrown) {
    return [schemaMistake(thrown instanceof Error ? thrown.message : String(thrown), base)];
  }
}

function schemaMistake(message: string, base: DocumentPath): Mistake {
  const unknown = /unknown keyword: "(.+)"/.exec(message)?.[1];
  if (unknown === undefined)
    return { path: base, part: 'value', message: `${formatPath(base)}: invalid schema: ${message}` };
  const text = `unknown keyword "${unknown}" in ${formatPath(base)}${didYouMean(unknown, keywords)}`;
  return { path: [...base, unknown], part: 'key', message: text };
}
