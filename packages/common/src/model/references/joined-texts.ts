import { isMapping } from '../../base/config/is-mapping.js';
import type { SchemaPlace } from '../blueprint/schema-places.js';
import type { ManifestJoin } from '../manifest/manifest.js';
import { replaceCertificates } from './certificate-references.js';

/** Percent-encodes a text. Some parsers of URLs treat what `encodeURIComponent` leaves as special. */
export function encodeForUrl(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

const encoders: Readonly<Record<ManifestJoin['encoding'], (secret: string) => string>> = {
  text: (secret) => secret,
  url: encodeForUrl,
  json: (secret) => JSON.stringify(secret).slice(1, -1),
};

/** A text that the spec gives in parts. */
export interface JoinedText extends ManifestJoin {
  readonly parts: readonly unknown[];
}

/**
 * The texts in parts among these places: `{ url: [...] }`, `{ json: [...] }` or `{ text: [...] }` where the schema
 * expects text. A mapping was an error there before, so no earlier spec changes its meaning.
 */
export function joinedTextsAmong(places: readonly SchemaPlace[]): JoinedText[] {
  return places.flatMap(({ path, schema, value }) => {
    if (schema['type'] !== 'string' || !isMapping(value)) return [];
    const [[encoding, parts] = [''], ...others] = Object.entries(value);
    const isJoined = Object.hasOwn(encoders, encoding) && others.length === 0 && Array.isArray(parts);
    return isJoined ? [{ path, encoding: encoding as ManifestJoin['encoding'], parts }] : [];
  });
}

/** The joined text that has a part at this path. */
export function enclosingJoin<Join extends ManifestJoin>(
  joins: readonly Join[],
  part: ManifestJoin['path'],
): Join | undefined {
  return joins.find(
    ({ path }) => part.length === path.length + 2 && path.every((key, at) => key === part[at]),
  );
}

/** A secret's value as a part of this text; without one, unchanged. */
export function encodeSecret(secret: string, join: ManifestJoin | undefined): string {
  return encoders[join?.encoding ?? 'text'](secret);
}

/** A copy of the value with these texts joined. All their parts must be texts by now. */
export function withJoined<T>(value: T, joins: readonly ManifestJoin[]): T {
  return replaceCertificates(value, joins, ({ path, encoding }) =>
    (valueAt(value, [...path, encoding]) as readonly string[]).join(''),
  );
}

/** The part of a value at a path. */
export function valueAt(value: unknown, path: ManifestJoin['path']): unknown {
  return path.reduce((part, key) => (part as Readonly<Record<string, unknown>> | undefined)?.[key], value);
}
