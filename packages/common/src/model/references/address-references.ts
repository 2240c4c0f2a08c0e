import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { parameterPlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { joinedTextsAmong } from './joined-texts.js';

/** `{ address: SERVICE }` for host and port, or `{ host: SERVICE }`. */
export interface AddressReference {
  readonly path: DocumentPath;
  readonly name: string;
  readonly key: 'address' | 'host';
  /** `proxy` in a valid spec. Absent: it leads directly to a node. */
  readonly via?: string;
}

/** The reference that a value is, if its place allows one. */
export function addressReference(value: unknown, path: DocumentPath): AddressReference | undefined {
  if (!isMapping(value)) return undefined;
  const { via, ...rest } = value;
  const [[key, name] = [''], ...others] = Object.entries(rest);
  const isReference =
    (key === 'address' || key === 'host') && others.length === 0 && typeof name === 'string';
  return isReference
    ? {
        path,
        name,
        key,
        ...(via !== undefined && { via: typeof via === 'string' ? via : JSON.stringify(via) }),
      }
    : undefined;
}

/** The references among these places: where the schema expects text, and in the parts of joined texts. */
export function addressesAmong(places: readonly SchemaPlace[]): AddressReference[] {
  return [
    ...places.flatMap(({ path, schema, value }) =>
      schema['type'] === 'string' ? (addressReference(value, path) ?? []) : [],
    ),
    ...joinedTextsAmong(places).flatMap(({ path, encoding, parts }) =>
      parts.flatMap((part, index) => addressReference(part, [...path, encoding, index]) ?? []),
    ),
  ];
}

/** The references of a service, once each, with their paths within the service: `['perNode', 'n1', 'url']`. */
export function addressReferences(
  service: ServiceSpec,
  blueprints: { get(reference: string): Blueprint | undefined },
): AddressReference[] {
  const blueprint = blueprints.get(service.blueprint);
  if (blueprint === undefined) return [];
  const found = resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
    addressesAmong(parameterPlaces(blueprint, params)).map((one) => ({ ...one, path: sourceOf(one.path) })),
  );
  return [...new Map(found.map((one) => [JSON.stringify(one.path), one])).values()];
}

/** The spec in which each service also needs those whose address it uses; the same object if they all do. */
export function withImpliedNeeds(spec: Spec, blueprints: BlueprintSet): Spec {
  const changed = Object.entries(spec.services).flatMap(([name, service]) => {
    const { needs = [] } = service;
    const all = new Set([...needs, ...addressReferences(service, blueprints).map((one) => one.name)]);
    return all.size === needs.length ? [] : [[name, { ...service, needs: [...all] }]];
  });
  return changed.length === 0
    ? spec
    : { ...spec, services: { ...spec.services, ...Object.fromEntries(changed) } };
}
