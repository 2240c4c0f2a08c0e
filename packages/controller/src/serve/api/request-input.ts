import { type JsonSchema, ShoalError } from '@shoal/common';
import type { FastifyRequest } from 'fastify';
import type { AnyOperation } from '../../records/feature/rows.js';
import { operationSchemas } from '../operations/generated/schemas.js';

type Properties = Readonly<Record<string, JsonSchema>>;

function coerce(schema: JsonSchema | undefined, value: unknown): unknown {
  switch (schema?.['type']) {
    case 'integer':
    case 'number':
      return typeof value === 'string' && /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value;
    case 'boolean':
      return value === 'true' ? true : value === 'false' ? false : value;
    case 'array': {
      const items = schema['items'] as JsonSchema | undefined;
      return (Array.isArray(value) ? value : [value]).map((item) => coerce(items, item));
    }
    default:
      return value;
  }
}

/**
 * Converts the texts of a query or path to the types in the schema. Others stay as they are and fail the
 * validation.
 */
function coerceTexts(row: AnyOperation, texts: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const properties = (operationSchemas[row.name].input['properties'] ?? {}) as Properties;
  return Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, coerce(properties[key], text)]));
}

/** The input from the query or the JSON body, and from the path. It isn't validated yet. */
export function inputOf(row: AnyOperation, request: FastifyRequest): Record<string, unknown> {
  const inPath = coerceTexts(row, request.params as Record<string, unknown>);
  if (row.http.method === 'GET') {
    return { ...coerceTexts(row, request.query as Record<string, unknown>), ...inPath };
  }
  const { body = {} } = request;
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw new ShoalError('body-not-an-object', 'The body of the request must be a JSON object');
  }
  return { ...body, ...inPath };
}
