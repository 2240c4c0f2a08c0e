import { problemsError } from '../errors/problems.js';
import type { ErrorReason } from '../errors/reasons.js';
import type { Problem } from '../errors/shoal-error.js';
import { coerceQuoted } from './coerce-quoted.js';
import { findMistakes, problemCode } from './schema-mistakes.js';
import type { Validator } from './validator.js';
import type { DocumentPath, YamlDocument } from './yaml-document.js';

/**
 * Returns the document's value if it fits the schema. Otherwise throws `invalid_input` with every problem:
 * its position, what was found and expected, and suggestions for misspelled keys. `cause`: the reason of that
 * error.
 */
export function validate<T>(document: YamlDocument, validator: Validator<T>, cause?: ErrorReason): T {
  const value = coerceQuoted(validator.schema, document.value);
  const problems = validationProblems({ ...document, value }, validator);
  if (problems.length > 0) throw problemsError(problems, cause);
  return value as T;
}

/**
 * The problems that `validate` would report, for callers that have more to check before they throw. `nameOf`:
 * formats paths in messages.
 */
export function validationProblems(
  document: YamlDocument,
  validator: Validator<unknown>,
  nameOf?: (path: DocumentPath) => string,
): Problem[] {
  return findMistakes(validator, document.value, [], nameOf).map(({ path, part, message, ...rest }) => ({
    message,
    path: pointer(path),
    position: document.positionOf(path, part),
    ...problemCode(rest),
  }));
}

/** JSON pointer (RFC 6901) of a path. */
export function pointer(path: readonly (string | number)[]): string {
  return path.map((segment) => `/${String(segment).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
