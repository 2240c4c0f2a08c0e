import {
  compileSchema,
  documentOfValue,
  ShoalError,
  type Validator,
  validationProblems,
} from '@shoal/common';
import type { FastifyRequest } from 'fastify';

/** Requests without a session are small. */
export const bodyLimit: number = 16 * 1024;
/** The schema of a name, password or code. */
export const shortText: object = { type: 'string', maxLength: 1024 };

/** A body with exactly these texts. */
export function bodySchema(...keys: readonly string[]): Validator<Record<string, string>> {
  const properties = Object.fromEntries(keys.map((key) => [key, shortText]));
  return compileSchema<Record<string, string>>({
    type: 'object',
    properties,
    required: keys,
    additionalProperties: false,
  });
}

/** The body of a route that isn't an operation. @throws ShoalError `invalid_input` */
export function bodyOf<T>(request: FastifyRequest, validator: Validator<T>): T {
  const { body } = request;
  if (validator.fits(body)) return body;
  const problems = validationProblems(documentOfValue(body, 'body'), validator).map(({ message }) => ({
    message,
  }));
  const message = `Invalid request body: ${problems.map((problem) => problem.message).join('; ')}`;
  throw new ShoalError('request-body-invalid', message, { problems });
}
