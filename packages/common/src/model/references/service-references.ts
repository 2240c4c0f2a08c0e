import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { parameterPlaces } from '../blueprint/schema-places.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { ServiceSpec } from '../spec/spec.js';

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
  service: ServiceSpec,
): ServiceReference[] {
  const references = resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
    parameterPlaces(blueprint, params).flatMap(({ path, schema, value }) =>
      schema['refersTo'] === 'service' && typeof value === 'string' && value !== ''
        ? [{ path: sourceOf(path), service: value }]
        : [],
    ),
  );
  return [...new Map(references.map((one) => [JSON.stringify(one.path), one])).values()];
}
