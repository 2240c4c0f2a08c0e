import { type JsonSchema, type ScopeRule, version } from '@shoal/common';
import { type AnyOperation, restPrefix } from '../../records/feature/rows.js';
import { scopeRuleOf } from './check-permission.js';
import { operationSchemas, viewSchemas } from './generated/schemas.js';
import { InlineNames } from './inline-names.js';
import { changes } from './table.js';

const scopeTexts: Readonly<Record<ScopeRule, string>> = {
  open: "A scope doesn't limit it.",
  filtered: "Returns only what is in the caller's scope.",
  checked: "Refused if it would affect anything outside the caller's scope.",
  sites: "Limited to the locations of the caller's scope, and refused if the scope names services.",
  personal: 'Only for people, with any scope.',
  refused: 'Refused to callers with a scope.',
};

const idempotencyKey: JsonSchema = {
  name: 'Idempotency-Key',
  in: 'header',
  required: false,
  schema: { type: 'string' },
  description:
    'A unique text, such as a UUID. For 24 hours, a retry with it gets the first answer and changes nothing.',
};

function pathParameters(row: AnyOperation): readonly string[] {
  return [...row.http.path.matchAll(/:(\w+)/g)].map((match) => match[1] ?? '');
}

function propertiesOf(schema: JsonSchema): Readonly<Record<string, JsonSchema>> {
  return (schema['properties'] ?? {}) as Readonly<Record<string, JsonSchema>>;
}

function requiredOf(schema: JsonSchema): readonly string[] {
  return (schema['required'] ?? []) as readonly string[];
}

function parameters(row: AnyOperation, names: InlineNames): readonly JsonSchema[] {
  const inPath = pathParameters(row);
  const { input } = operationSchemas[row.name];
  return Object.entries(propertiesOf(input))
    .filter(([name]) => inPath.includes(name) || row.http.method === 'GET')
    .map(([name, schema]) => ({
      name,
      in: inPath.includes(name) ? 'path' : 'query',
      required: requiredOf(input).includes(name),
      schema: names.distinct(schema, row.name, name),
      ...(typeof schema['description'] === 'string' ? { description: schema['description'] } : {}),
    }));
}

function requestBody(row: AnyOperation, names: InlineNames): JsonSchema | undefined {
  if (row.http.method === 'GET') return undefined;
  const inPath = pathParameters(row);
  const { input } = operationSchemas[row.name];
  const properties = Object.entries(propertiesOf(input)).filter(([name]) => !inPath.includes(name));
  const required = requiredOf(input).filter((name) => !inPath.includes(name));
  const schema = {
    ...input,
    properties: Object.fromEntries(properties),
    ...(required.length === 0 ? { required: undefined } : { required }),
  };
  return {
    required: required.length > 0,
    content: { 'application/json': { schema: names.distinct(schema, row.name, 'Body') } },
  };
}

/** What callers must know about an operation besides its summary. */
export function describeRules(row: AnyOperation): string {
  const { description } = operationSchemas[row.name];
  return [
    ...(description === undefined ? [] : [description]),
    `Requires the role ${row.role}.`,
    ...(row.role === 'admin' ? [] : [scopeTexts[scopeRuleOf(row)]]),
    ...(changes(row) ? ['Recorded in the audit log.'] : []),
  ].join(' ');
}

function operationObject(row: AnyOperation, names: InlineNames): JsonSchema {
  const body = requestBody(row, names);
  const type = row.stream ? 'text/event-stream' : 'application/json';
  return {
    operationId: row.name,
    summary: row.summary,
    description: `${describeRules(row)}${row.stream ? ' Returns server-sent events; the data of each event is one output.' : ''}`,
    tags: [row.name.split('.')[0] ?? ''],
    parameters: [...parameters(row, names), ...(changes(row) ? [idempotencyKey] : [])],
    ...(body === undefined ? {} : { requestBody: body }),
    responses: {
      '200': {
        description: 'The output',
        content: {
          [type]: { schema: names.distinct(operationSchemas[row.name].output, row.name, 'Response200') },
        },
      },
      default: {
        description: 'The error',
        content: { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } },
      },
    },
    'x-shoal-role': row.role,
    'x-shoal-scope': scopeRuleOf(row),
  };
}

/** The table as an OpenAPI 3.1 document. */
export function openApiDocument(operations: readonly AnyOperation[]): JsonSchema {
  const names = new InlineNames(Object.keys(viewSchemas));
  const schemas = names.members(viewSchemas, '');
  const paths: Record<string, Record<string, JsonSchema>> = {};
  for (const row of operations) {
    const path = `${restPrefix}${row.http.path.replaceAll(/:(\w+)/g, '{$1}')}`;
    paths[path] = { ...paths[path], [row.http.method.toLowerCase()]: operationObject(row, names) };
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Shoal controller', version, description: 'All operations of the controller.' },
    security: [{ token: [] }, { session: [] }],
    paths,
    components: {
      schemas,
      securitySchemes: {
        token: { type: 'http', scheme: 'bearer', description: 'From `shoal api-token create`.' },
        session: {
          type: 'apiKey',
          in: 'cookie',
          name: 'shoal_session',
          description: 'Every POST also needs the header `x-shoal-csrf: 1`.',
        },
      },
    },
  };
}
