import { isMapping } from '../base/config/is-mapping.js';
import type { Blueprint, ParameterSchema } from '../model/blueprint/blueprint.js';

/** A parameter of a blueprint, or a key within one. */
export interface ParameterRow {
  /** What precedes the name: `sites[].`, `backends.NAME.`; empty for a parameter. */
  readonly prefix: string;
  readonly name: string;
  readonly schema: ParameterSchema;
  readonly isRequired: boolean;
}

/** The parameters of a blueprint, each followed by the keys of its mappings, at any depth. */
export function parameterRows(parameters: Blueprint['parameters']): ParameterRow[] {
  return Object.entries(parameters).flatMap(([name, schema]) => [
    { prefix: '', name, schema, isRequired: schema.default === undefined },
    ...rowsWithin(schema, name),
  ]);
}

function rowsWithin(schema: unknown, path: string): ParameterRow[] {
  if (!isMapping(schema)) return [];
  const { properties, required, items, additionalProperties } = schema;
  const rows = Object.entries(isMapping(properties) ? properties : {}).flatMap(([name, own]) => {
    if (!isMapping(own)) return [];
    const isRequired = Array.isArray(required) && required.includes(name);
    // In a mapping that accepts any key, such a property only restricts a key that is documented elsewhere.
    if (own['description'] === undefined && !isRequired && additionalProperties !== false) return [];
    const described = { description: '', ...own } as ParameterSchema;
    return [
      { prefix: `${path}.`, name, schema: described, isRequired },
      ...rowsWithin(own, `${path}.${name}`),
    ];
  });
  return [...rows, ...rowsWithin(items, `${path}[]`), ...rowsWithin(additionalProperties, `${path}.NAME`)];
}

/** Whether the value of `items` or `additionalProperties` is a schema with a type. */
export function isSchema(value: unknown): value is ParameterSchema {
  return isMapping(value) && 'type' in value;
}

/** A parameter's type in words: `list of string`, `map of integer`. */
export function typeWords(schema: ParameterSchema): string {
  const { items, additionalProperties } = schema;
  if (schema.type === 'array') return isSchema(items) ? `list of ${typeWords(items)}` : 'list';
  if (schema.type === 'object') {
    return isSchema(additionalProperties) ? `map of ${typeWords(additionalProperties)}` : 'object';
  }
  return isSchema(schema) ? String(schema.type) : 'anything';
}
