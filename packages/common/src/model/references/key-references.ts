import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { referencePlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import type { ManifestSigningKey } from '../manifest/manifest.js';
import type { Params } from '../spec/spec.js';

/** The references among these places: `{ signingKey: NAME }`, optionally with `public`, where text is expected. */
export function keyReferencesAmong(places: readonly SchemaPlace[]): ManifestSigningKey[] {
  return places.flatMap(({ path, schema, value }) => {
    if (schema['type'] !== 'string' || !isMapping(value)) return [];
    const { signingKey: name, public: isPublic = false, ...others } = value;
    const isReference = typeof name === 'string' && typeof isPublic === 'boolean';
    return isReference && Object.keys(others).length === 0 ? [{ path, name, isPublic }] : [];
  });
}

/** All references to signing keys in resolved parameters, in order. */
export function signingKeyReferences(
  blueprint: Pick<Blueprint, 'parameters'>,
  params: Params,
): ManifestSigningKey[] {
  return keyReferencesAmong(referencePlaces(blueprint, params));
}

/** A set that is needed. `isPublic`: without its private keys. */
export type KeySetNeed = Pick<ManifestSigningKey, 'name' | 'isPublic'>;

/** One entry for each set that these references name, sorted. It is public if all its references are. */
export function keySetNeeds(references: readonly KeySetNeed[]): KeySetNeed[] {
  return [...new Set(references.map(({ name }) => name))].sort().map((name) => ({
    name,
    isPublic: references.every((one) => one.name !== name || one.isPublic),
  }));
}
