import {
  compileSchema,
  documentOfValue,
  getOrAdd,
  type Problem,
  ShoalError,
  type Validator,
  validationProblems,
} from '@shoal/common';
import type { AnyOperation } from '../../records/feature/rows.js';
import { operationSchemas } from './generated/schemas.js';

const compiled = new Map<string, Validator<unknown>>();
/** How many problems an error lists at most. */
const mostProblems = 20;

function validatorOf({ name }: AnyOperation): Validator<unknown> {
  return getOrAdd(compiled, name, () => compileSchema<unknown>(operationSchemas[name].input));
}

/** Throws an error with every problem (path, found, expected) unless `input` fits the operation's schema. */
export function validateInput(row: AnyOperation, input: unknown): void {
  const found = validationProblems(documentOfValue(input, 'input'), validatorOf(row));
  if (found.length === 0) return;
  const problems = found.slice(0, mostProblems).map(({ position: _, ...problem }): Problem => problem);
  const words = problems.map(({ message }) => message).join('; ');
  throw new ShoalError('input-invalid', `Invalid input: ${words}`, { problems });
}
