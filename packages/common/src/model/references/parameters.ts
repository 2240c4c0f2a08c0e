import { formatPath } from '../../base/config/describe-mistake.js';
import { didYouMean } from '../../base/config/nearest.js';
import { findMistakes, type Mistake } from '../../base/config/schema-mistakes.js';
import { pointer } from '../../base/config/validate.js';
import { compileSchema, ownKeywords, schemaRules, type Validator } from '../../base/config/validator.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { getOrAdd } from '../../base/maps.js';
import type { ParameterSchema } from '../blueprint/blueprint.js';
import { type DescribedParams, referencePlaces, schemaPlaces } from '../blueprint/schema-places.js';
import {
  isSecretReference,
  type PlacedReference,
  replaceReferences,
  secretReferences,
} from '../secrets/references.js';
import type { Params } from '../spec/spec.js';
import { addressesAmong, addressReference } from './address-references.js';
import { referencesAmong, replaceCertificates } from './certificate-references.js';
import { databasesAmong, withDatabaseUrls } from './database-urls.js';
import {
  enclosingJoin,
  encodeSecret,
  type JoinedText,
  joinedTextsAmong,
  valueAt,
  withJoined,
} from './joined-texts.js';
import { keyReferencesAmong } from './key-references.js';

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
 * value. References and joined texts are accepted wherever text is allowed, because their text isn't known here.
 */
export function parameterMistakes(schema: ParameterSchema, value: unknown, base: DocumentPath): Mistake[] {
  const secrets = [...secretReferences(value)];
  const places = schemaPlaces(schema, value, []);
  const joins = joinedTextsAmong(places);
  const kinds: Readonly<Record<string, readonly { readonly path: DocumentPath }[]>> = {
    'a certificate': referencesAmong(places),
    'a signing key': keyReferencesAmong(places),
    'an address': addressesAmong(places),
    // Last, because they replace the addresses among their parts.
    'a joined text': joins,
  };
  const others = Object.entries(kinds).flatMap(([name, found]) => found.map(({ path }) => ({ path, name })));
  if (secrets.length + others.length === 0) return mistakesOf(schema, value, base);
  const at = ({ path }: PlacedReference) => pointer([...base, ...path]);
  const [atSecrets, kindAt] = [new Set(secrets.map(at)), new Map(others.map((one) => [at(one), one.name]))];
  // The texts differ if the references do, for `uniqueItems`.
  const textOf = ({ path }: PlacedReference) => JSON.stringify(valueAt(value, path));
  const texts = replaceReferences(replaceCertificates(value, others, textOf), ({ name }) => name);
  const mistakes = mistakesOf(schema, texts, base, (mistake) => {
    const found = (what: string) => [
      { ...mistake, message: mistake.message.replace(/found (a string|string ").*$/, `found ${what}`) },
    ];
    if (mistake.part === 'key') return [mistake];
    const place = pointer(mistake.path);
    if (atSecrets.has(place)) return mistake.keyword === 'type' ? found('a secret, which is text') : [];
    const kind = kindAt.get(place);
    return kind === undefined ? [mistake] : mistake.keyword === 'enum' ? found(kind) : [];
  });
  return [...mistakes, ...joins.flatMap((join) => partMistakes(join, base))];
}

function partMistakes({ path, encoding, parts }: JoinedText, base: DocumentPath): Mistake[] {
  return parts.flatMap((part, index): Mistake[] => {
    if (typeof part === 'string' || isSecretReference(part) || addressReference(part, [])) return [];
    const place = [...base, ...path, encoding, index];
    const expected = 'a text in quotes, { secret: NAME }, { address: SERVICE } or { host: SERVICE }';
    return [{ path: place, part: 'value', message: `${formatPath(place)}: expected ${expected}` }];
  });
}

/**
 * Resolved parameters in which each reference is a text that names it, and texts in parts are joined.
 * `secret`: gives the values of secrets instead.
 */
export function withReferencesAsText(
  blueprint: DescribedParams,
  written: Params,
  secret?: (name: string) => string,
): Params {
  const params = withDatabaseUrls(written, databasesAmong(referencePlaces(blueprint, written)));
  const places = referencePlaces(blueprint, params);
  const joins = joinedTextsAmong(places);
  const named = [
    ...referencesAmong(places).map(({ path, name }) => ({ path, name: `{ certificate: ${name} }` })),
    ...keyReferencesAmong(places).map(({ path, name, isPublic }) => ({
      path,
      name: `{ signingKey: ${name}${isPublic ? ', public: true' : ''} }`,
    })),
    ...addressesAmong(places).map(({ path, name, key }) => ({ path, name: `{ ${key}: ${name} }` })),
  ];
  const texts = replaceReferences(
    replaceCertificates(params, named, ({ name }) => name),
    ({ path, name }) =>
      secret ? encodeSecret(secret(name), enclosingJoin(joins, path)) : `{ secret: ${name} }`,
  );
  return withJoined(texts, joins);
}

function mistakesOf(
  schema: ParameterSchema,
  value: unknown,
  base: DocumentPath,
  revise?: (mistake: Mistake) => Mistake[],
): Mistake[] {
  const validator = getOrAdd(validators, schema, () => compileSchema(schema));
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
