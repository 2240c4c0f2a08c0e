import { isMapping } from '../config/is-mapping.js';
import type { DocumentPath } from '../config/yaml-document.js';
import type { Params, ServiceSpec } from '../spec/spec.js';
import type { Blueprint } from './blueprint.js';

/** A parameter value that refers to a service of the spec. */
export interface ServiceReference {
  /** The path within the service: `['params', 'paths', 0, 'service']`. */
  readonly path: DocumentPath;
  readonly service: string;
}

/**
 * All services that a service's parameters refer to, according to `refersTo: service` in the blueprint's
 * schemas. Defaults apply where `params` has no value.
 */
export function serviceReferences(
  blueprint: Pick<Blueprint, 'parameters'>,
  { params = {}, perSite = {}, perNode = {} }: ServiceSpec,
): ServiceReference[] {
  const schemas = Object.entries(blueprint.parameters);
  const defaults = Object.fromEntries(schemas.map(([name, schema]) => [name, schema.default]));
  const layers: [DocumentPath, Readonly<Record<string, unknown>>][] = [
    [['params'], { ...defaults, ...params }],
    ...layersOf('perSite', perSite),
    ...layersOf('perNode', perNode),
  ];
  return layers.flatMap(([path, values]) =>
    schemas.flatMap(([name, schema]) => referencesIn(schema, values[name], [...path, name])),
  );
}

function layersOf(
  key: string,
  layers: Readonly<Record<string, Params>>,
): [DocumentPath, Readonly<Record<string, unknown>>][] {
  return Object.entries(layers).map(([name, params]) => [[key, name], params]);
}

function referencesIn(schema: unknown, value: unknown, path: DocumentPath): ServiceReference[] {
  if (!isMapping(schema)) return [];
  if (typeof value === 'string') {
    return schema['refersTo'] === 'service' && value !== '' ? [{ path, service: value }] : [];
  }
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown, index) => referencesIn(schema['items'], item, [...path, index]));
  }
  const { properties } = schema;
  if (!isMapping(value) || !isMapping(properties)) return [];
  return Object.entries(properties).flatMap(([name, own]) => referencesIn(own, value[name], [...path, name]));
}
