import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { referencePlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { PlacedReference } from '../secrets/references.js';
import { memoizeByService } from '../spec/intern-services.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';

/** Whether a value has the form `{ certificate: NAME }`. Only its place makes it a reference. */
function isCertificateReference(value: unknown): value is { readonly certificate: string } {
  return isMapping(value) && Object.keys(value).length === 1 && typeof value['certificate'] === 'string';
}

/** The references among these places: `{ certificate: NAME }` where the schema expects text. */
export function referencesAmong(places: readonly SchemaPlace[]): PlacedReference[] {
  return places.flatMap(({ path, schema, value }) =>
    schema['type'] === 'string' && isCertificateReference(value) ? [{ path, name: value.certificate }] : [],
  );
}

/** All references to certificates in resolved parameters, in order. */
export function certificateReferences(
  blueprint: Pick<Blueprint, 'parameters'>,
  params: Params,
): PlacedReference[] {
  return referencesAmong(referencePlaces(blueprint, params));
}

/** A place whose schema has `certificateFor`. */
export interface CertificatePlace {
  readonly path: DocumentPath;
  /** The host names that a certificate in this place must cover. */
  readonly hosts: readonly string[];
  /** Undefined if the place isn't set, or holds plain text. */
  readonly name: string | undefined;
  /** If the place isn't set: the stored certificate that serves its hosts instead, and the parameter that names it. */
  readonly fallback?: { readonly parameter: string; readonly name: string };
}

/** All places for certificates of given hosts in resolved parameters, whether they are set or not. */
export function certificatePlaces(
  blueprint: Pick<Blueprint, 'parameters'>,
  params: Params,
): CertificatePlace[] {
  return referencePlaces(blueprint, params).flatMap((place) => {
    const sibling = place.schema['certificateFor'];
    if (typeof sibling !== 'string') return [];
    const hosts = [place.siblings[sibling]].flat().filter((host) => typeof host === 'string');
    const name = referencesAmong([place])[0]?.name;
    const parameter = place.schema['fallback'];
    const instead = typeof parameter === 'string' && !place.value ? params[parameter] : undefined;
    const fallback = isCertificateReference(instead) && {
      parameter: `${parameter}`,
      name: instead.certificate,
    };
    return [
      { path: place.path, hosts: hosts.filter((host) => host !== ''), name, ...(fallback && { fallback }) },
    ];
  });
}

/** A certificate that a service of a spec refers to. */
export interface SpecCertificateUse {
  readonly service: string;
  readonly name: string;
  /** The host names that it must cover for this service. */
  readonly hosts: readonly string[];
}

/** The certificates in `params`, `perSite` and `perNode` of a spec: one entry per service and certificate. */
export function certificateUses(
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): SpecCertificateUse[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const blueprint = blueprints.get(definition.blueprint);
    return blueprint ? usesOf(blueprint, definition).map((use) => ({ service, ...use })) : [];
  });
}

/** Whether a service refers to a certificate on any node. */
export function usesCertificates(blueprint: Blueprint, service: ServiceSpec): boolean {
  return usesOf(blueprint, service).length > 0;
}

const usesOf = memoizeByService((blueprint: Blueprint, definition) => {
  const layers = resolveEachLayer(blueprint, definition);
  const references = layers.flatMap(({ params }) => certificateReferences(blueprint, params));
  const places = layers.flatMap(({ params }) => certificatePlaces(blueprint, params));
  return [...new Set(references.map(({ name }) => name))].map((name) => ({
    name,
    hosts: [...new Set(places.flatMap((place) => (place.name === name ? place.hosts : [])))],
  }));
});

/** Returns a copy of the value in which each of these references is replaced by text. */
export function replaceCertificates<T, Reference extends Pick<PlacedReference, 'path'>>(
  value: T,
  references: readonly Reference[],
  textOf: (reference: Reference) => string,
): T {
  return references.reduce((copy, one) => replaceAt(copy, one.path, textOf(one)) as T, value);
}

/** A copy of the value with another part at this path. */
export function replaceAt(value: unknown, [key, ...rest]: DocumentPath, part: unknown): unknown {
  if (key === undefined) return part;
  if (Array.isArray(value)) return value.with(Number(key), replaceAt(value[Number(key)], rest, part));
  return isMapping(value) ? { ...value, [key]: replaceAt(value[key], rest, part) } : value;
}
