import { createHash, createPrivateKey, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import { toPem } from '../../wire/identity/certificate-request.js';
import { loadX509 } from '../../wire/identity/x509.js';
import type { SigningAlgorithm } from '../spec/spec.js';

/** What everyone may know of a key that signs tokens. */
export interface PublicTokenKey {
  /** SHA-256 of the DER SubjectPublicKeyInfo as base64url, as Keycloak derives it. */
  readonly kid: string;
  readonly algorithm: SigningAlgorithm;
  /** Self-signed, as PEM. */
  readonly certificate: string;
}

export interface TokenKey extends PublicTokenKey {
  /** PKCS#8 PEM. */
  readonly privateKey: string;
}

/** `next`: only published. `current`: signs. `previous`: published until its last token has expired. */
export type TokenKeyState = 'next' | 'current' | 'previous';

/** A version of a set as a node gets it. */
export interface KeySetContent {
  /** Rises with each version. */
  readonly serial: number;
  readonly cacheSeconds: number;
  readonly tokenSeconds: number;
  /** The oldest first. `privateKey` is empty for nodes that only validate. */
  readonly keys: readonly (TokenKey & { readonly state: TokenKeyState })[];
}

const dayMs = 86_400_000;
/** PS256 uses plain RSA keys too: few programs read keys that are marked for PSS. */
const rsa = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: new Uint8Array([1, 0, 1]),
};
const ecdsa = { name: 'ECDSA', hash: 'SHA-256', namedCurve: 'P-256' };

/** Creates a key. Its certificate is valid from 30 days before `now` (ms since the epoch), for 20 years. */
export async function createTokenKey(
  name: string,
  algorithm: SigningAlgorithm,
  now: number,
): Promise<TokenKey> {
  const x509 = await loadX509();
  const signingAlgorithm = algorithm === 'ES256' ? ecdsa : rsa;
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    serialNumber: `01${randomBytes(15).toString('hex')}`,
    notBefore: new Date(now - 30 * dayMs),
    notAfter: new Date(now + 7305 * dayMs),
    keys,
    signingAlgorithm,
  });
  const spki = new Uint8Array(await webcrypto.subtle.exportKey('spki', keys.publicKey));
  return {
    kid: createHash('sha256').update(spki).digest('base64url'),
    algorithm,
    certificate: toPem('CERTIFICATE', new Uint8Array(certificate.rawData)),
    privateKey: toPem(
      'PRIVATE KEY',
      new Uint8Array(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey)),
    ),
  };
}

/** The public keys as a JWK Set (RFC 7517), in JSON. */
export function jwksOf(keys: readonly PublicTokenKey[]): string {
  return JSON.stringify({
    keys: keys.map((key) => ({
      ...labelsOf(key),
      ...new X509Certificate(key.certificate).publicKey.export({ format: 'jwk' }),
    })),
  });
}

/** The private key as a JWK, in JSON. */
export function privateJwkOf(key: TokenKey): string {
  return JSON.stringify({ ...labelsOf(key), ...createPrivateKey(key.privateKey).export({ format: 'jwk' }) });
}

function labelsOf({ kid, algorithm }: PublicTokenKey): Record<string, string> {
  return { kid, alg: algorithm, use: 'sig' };
}
