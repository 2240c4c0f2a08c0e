import { isMapping } from '../../base/config/is-mapping.js';
import type { JsonSchema } from '../../base/config/validator.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentities } from '../../base/memoize.js';

/** A part of a parameter's value, with the schema that applies to it. */
export interface SchemaPlace {
  readonly path: DocumentPath;
  readonly schema: JsonSchema;
  /** Undefined for a property that isn't set. */
  readonly value: unknown;
  /** The mapping that contains the value; empty for entries of lists. */
  readonly siblings: Readonly<Record<string, unknown>>;
}

/** A blueprint, or anything else with a schema for each parameter. */
export interface DescribedParams {
  readonly parameters: Readonly<Record<string, JsonSchema>>;
}

/** All places in the parameters that the blueprint's schemas describe, in order. */
export function parameterPlaces(
  { parameters }: DescribedParams,
  params: Readonly<Record<string, unknown>>,
): SchemaPlace[] {
  return schemaPlaces({ properties: parameters }, params, []).slice(1);
}

/**
 * The few of them that can refer to something: texts that aren't empty, mappings in the place of a text, and all places
 * for certificates. They are remembered, because most checks of a spec search them for each service.
 */
export const referencePlaces: (
  blueprint: DescribedParams,
  params: Readonly<Record<string, unknown>>,
) => readonly SchemaPlace[] = memoizeByIdentities((blueprint, params) =>
  parameterPlaces(blueprint, params).filter(
    ({ schema, value }) =>
      (typeof value === 'string' && value !== '') ||
      (schema['type'] === 'string' && isMapping(value)) ||
      schema['certificateFor'] !== undefined,
  ),
);

/** A value and its parts, following `items`, `properties` and `additionalProperties`. */
export function schemaPlaces(schema: unknown, value: unknown, path: DocumentPath): SchemaPlace[] {
  const places: SchemaPlace[] = [];
  if (isMapping(schema)) addPlaces({ path, schema, value, siblings: {} }, places);
  return places;
}

function addPlaces(place: SchemaPlace, places: SchemaPlace[]): void {
  places.push(place);
  const { path, schema, value } = place;
  const add = (
    key: string | number,
    part: unknown,
    item: unknown,
    siblings: SchemaPlace['siblings'],
  ): void => {
    if (isMapping(part)) addPlaces({ path: [...path, key], schema: part, value: item, siblings }, places);
  };
  if (Array.isArray(value))
    for (const [index, item] of value.entries()) add(index, schema['items'], item, {});
  if (!isMapping(value)) return;
  const properties = isMapping(schema['properties']) ? schema['properties'] : {};
  for (const key of Object.keys(properties)) {
    add(key, properties[key], Object.hasOwn(value, key) ? value[key] : undefined, value);
  }
  for (const key of Object.keys(value)) {
    if (!Object.hasOwn(properties, key)) add(key, schema['additionalProperties'], value[key], value);
  }
}

/** The schema of the place at `path`, whether it has a value or not. Undefined if nothing describes it. */
export function schemaAt(schema: unknown, [key, ...rest]: DocumentPath): JsonSchema | undefined {
  if (!isMapping(schema)) return undefined;
  if (key === undefined) return schema;
  const { properties, items, additionalProperties } = schema;
  const own = isMapping(properties) && Object.hasOwn(properties, key) ? properties[key] : undefined;
  return schemaAt(own ?? items ?? additionalProperties, rest);
}
