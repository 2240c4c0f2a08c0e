import {
  compactVerify,
  createRemoteJWKSet,
  customFetch,
  decodeJwt,
  decodeProtectedHeader,
  type JWTPayload,
} from 'jose';
import type { ProviderFetch } from './provider-fetch.js';

/** Returns the claims of a token if the provider signed it. Otherwise it throws. */
export type VerifySignature = (token: string) => Promise<JWTPayload>;

/** Verifies signatures with the provider's public keys, which are loaded for the first token. */
export function signedBy(keysUrl: string, fetch: ProviderFetch): VerifySignature {
  // Tokens only come from the provider itself, so strangers can't cause requests with unknown key ids.
  const keys = createRemoteJWKSet(new URL(keysUrl), { [customFetch]: fetch, cooldownDuration: 0 });
  return async (token) => {
    const { alg = '' } = decodeProtectedHeader(token);
    if (/^HS\d+$/.test(alg))
      throw new Error(`the token's "alg" is ${alg}; choose RS256 or ES256 for the client`);
    await compactVerify(token, keys);
    return decodeJwt(token);
  };
}
