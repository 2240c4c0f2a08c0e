import { jwksOf, privateJwkOf } from '@shoal/common';
import { currentKeyOf, type HeldKeySet } from '../../trust/certificates/held-key-set.js';

/** An entry of the template variable `signingKeys`; docs/guides/signing-keys.md describes its members. */
export function keySetVariable(held: HeldKeySet, isPublic: boolean): Readonly<Record<string, unknown>> {
  const { set: name, serial, cacheSeconds, tokenSeconds, keys } = held;
  const current = currentKeyOf(held);
  return {
    name,
    serial,
    algorithm: current?.algorithm,
    cacheSeconds,
    tokenSeconds,
    jwks: jwksOf(keys),
    current: current?.kid,
    // The node may have the private keys for another service.
    keys: keys.map((key) =>
      isPublic ? { ...key, privateKey: '', privateJwk: '' } : { ...key, privateJwk: privateJwkOf(key) },
    ),
  };
}
