import type { ErrorObject } from 'ajv/dist/2020.js';
import { hasEnoughProblems } from '../errors/problems.js';
import type { Problem } from '../errors/shoal-error.js';
import { groupBy } from '../maps.js';
import { candidatesFor, describeMistake, duplicateIndex } from './describe-mistake.js';
import { nearest } from './nearest.js';
import type { Validator } from './validator.js';
import type { DocumentPath } from './yaml-document.js';

/** What programs can tell about a problem without reading its message. */
export type ProblemCode = Pick<Problem, 'code' | 'key'>;

/** The code of a mistake, for its problem. */
export function problemCode({ code, key }: ProblemCode): ProblemCode {
  return { ...(code && { code }), ...(key !== undefined && { key }) };
}

/** A part of a value that doesn't fit its schema. */
export interface Mistake extends ProblemCode {
  readonly path: DocumentPath;
  /** Whether the key or the value is wrong. */
  readonly part: 'key' | 'value';
  readonly message: string;
  /** The schema keyword that it violates; absent if it isn't about a value. */
  readonly keyword?: string;
}

/** Keywords whose errors add nothing to those of their branches. */
const wrappers: ReadonlySet<string> = new Set(['if', 'allOf', '$ref', 'dependentSchemas', 'propertyNames']);

/**
 * The mistakes in a value, one for each thing to correct, in the order of the schema's checks, until there are
 * more than an error lists. `base`: the path of the value in its document. `nameOf`: formats paths in messages.
 * `revise`: changes a mistake, or drops it before it counts.
 */
export function findMistakes(
  validator: Pick<Validator<unknown>, 'errors'>,
  value: unknown,
  base: DocumentPath = [],
  nameOf?: (path: DocumentPath) => string,
  revise: (mistake: Mistake) => Mistake[] = (mistake) => [mistake],
): Mistake[] {
  const errors = validator.errors(value);
  const shadowed = alternativesOf(errors);
  const unknownKeys = unknownKeysByPlace(errors);
  const mistakes: Mistake[] = [];
  const seen = new Set<string>();
  for (const error of errors) {
    if (hasEnoughProblems(mistakes)) break;
    if (wrappers.has(error.keyword) || isShadowed(error, shadowed)) continue;
    if (isExplained(error, unknownKeys.get(error.instancePath) ?? [])) continue;
    const path = [...base, ...pathOf(error, value)];
    const mistake = {
      ...placeOf(error, path),
      message: describeMistake(error, path, nameOf),
      keyword: error.keyword,
      ...codeOf(error),
    };
    const key = JSON.stringify([mistake.path, mistake.message]);
    if (!seen.has(key)) mistakes.push(...revise(mistake));
    seen.add(key);
  }
  return mistakes;
}

/** Schema paths of alternatives (`anyOf`, `oneOf`) whose parent schema describes what is expected. */
function alternativesOf(errors: readonly ErrorObject[]): readonly string[] {
  const paths = errors
    .filter(
      ({ keyword, parentSchema }) =>
        /^(anyOf|oneOf)$/.test(keyword) && parentSchema?.['expected'] !== undefined,
    )
    .map(({ schemaPath }) => `${schemaPath}/`);
  return [...new Set(paths)];
}

function unknownKeysByPlace(errors: readonly ErrorObject[]): ReadonlyMap<string, readonly ErrorObject[]> {
  const unknown = errors.filter(({ keyword }) => keyword === 'additionalProperties');
  return groupBy(unknown, ({ instancePath }) => instancePath);
}

function isShadowed(error: ErrorObject, alternatives: readonly string[]): boolean {
  return alternatives.some((path) => error.schemaPath.startsWith(path));
}

/**
 * Whether another error already covers this one: a missing key next to a misspelling of it, or a missing
 * discriminator that `required` reports.
 */
function isExplained(error: ErrorObject, unknownKeys: readonly ErrorObject[]): boolean {
  if (error.keyword === 'discriminator') return error.params['tagValue'] === undefined;
  if (error.keyword !== 'required') return false;
  return unknownKeys.some(
    (other) =>
      nearest(String(other.params['additionalProperty']), candidatesFor(other)) ===
      error.params['missingProperty'],
  );
}

function codeOf({ keyword, params, propertyName }: ErrorObject): ProblemCode {
  if (params['missingProperty'] !== undefined) return { code: 'key-missing', key: params['missingProperty'] };
  if (propertyName !== undefined) return { code: 'key-invalid' };
  return keyword === 'minLength' && params['limit'] === 1 ? { code: 'text-empty' } : {};
}

function placeOf(error: ErrorObject, path: DocumentPath): Pick<Mistake, 'path' | 'part'> {
  const key = error.params['additionalProperty'] ?? error.params['unevaluatedProperty'] ?? error.propertyName;
  if (typeof key === 'string') return { path: [...path, key], part: 'key' };
  if (error.keyword === 'uniqueItems') return { path: [...path, duplicateIndex(error)], part: 'value' };
  // A missing key has no position, so point to the key of its mapping.
  if (error.keyword === 'required') return { path, part: 'key' };
  if (error.keyword === 'discriminator')
    return { path: [...path, String(error.params['tag'])], part: 'value' };
  return { path, part: 'value' };
}

/** The error's JSON pointer as path segments; indexes of lists are numbers. */
function pathOf(error: ErrorObject, root: unknown): (string | number)[] {
  const path: (string | number)[] = [];
  let value = root;
  for (const raw of error.instancePath.split('/').slice(1)) {
    const name = raw.replaceAll('~1', '/').replaceAll('~0', '~');
    path.push(Array.isArray(value) ? Number(name) : name);
    value = (value as Record<string, unknown> | null | undefined)?.[name];
  }
  return path;
}
