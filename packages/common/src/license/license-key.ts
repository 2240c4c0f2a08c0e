import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { ShoalError } from '../base/errors/shoal-error.js';
import { loadJose } from './jose.js';
import type { LicensePublicKey } from './trusted-license-keys.js';

/** A vendor's key for signing licenses. */
export interface LicenseKey {
  /** Ed25519. A secret. */
  readonly privateKey: KeyObject;
  readonly publicKey: LicensePublicKey;
  /** RFC 7638 thumbprint of the public key (SHA-256, base64url). */
  readonly kid: string;
}

const expectedKey = 'Use an Ed25519 key, as PEM or JWK. To create one: shoal license keygen';

/** Creates a key. */
export function createLicenseKey(): Promise<LicenseKey> {
  return withPublicHalf(generateKeyPairSync('ed25519').privateKey);
}

/** Encodes the private key for a file: PKCS#8 PEM or a JWK (RFC 8037). */
export function encodeLicenseKey({ privateKey, kid }: LicenseKey, form: 'pem' | 'jwk'): string {
  if (form === 'pem') return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return `${JSON.stringify({ ...privateKey.export({ format: 'jwk' }), kid })}\n`;
}

/**
 * Reads a private key from a file's text, as PKCS#8 PEM or JWK. Throws `invalid_input` for other content,
 * with the file's name but without the text.
 */
export async function parseLicenseKey(text: string, file: string): Promise<LicenseKey> {
  const bad = (what: string) =>
    new ShoalError('license-key-invalid', `${file} ${what}`, {
      hint: 'Use an Ed25519 private key, as PKCS#8 PEM or JWK. To create one: shoal license keygen',
    });
  if (/BEGIN PUBLIC KEY/.test(text)) throw bad('contains a public key, but signing needs the private one');
  if (/BEGIN ENCRYPTED PRIVATE KEY/.test(text)) throw bad('contains a key that is protected by a passphrase');
  let key: KeyObject;
  try {
    key = text.trimStart().startsWith('{')
      ? createPrivateKey({ key: JSON.parse(text), format: 'jwk' })
      : createPrivateKey(text);
  } catch {
    // Without the cause, which might quote the text.
    throw bad('contains no private key');
  }
  if (key.asymmetricKeyType !== 'ed25519') {
    throw bad(`contains a private key of the type ${key.asymmetricKeyType}`);
  }
  return withPublicHalf(key);
}

/**
 * Reads the public key from a file's text with the private or public key, as PEM or JWK. Throws
 * `invalid_input` like `parseLicenseKey`.
 */
export async function parseLicensePublicKey(
  text: string,
  file: string,
): Promise<Pick<LicenseKey, 'publicKey' | 'kid'>> {
  let key: KeyObject;
  try {
    key = text.trimStart().startsWith('{')
      ? createPublicKey({ key: JSON.parse(text), format: 'jwk' })
      : createPublicKey(text);
  } catch {
    throw new ShoalError('license-key-invalid', `${file} contains no key`, { hint: expectedKey });
  }
  if (key.asymmetricKeyType !== 'ed25519') {
    const message = `${file} contains a key of the type ${key.asymmetricKeyType}`;
    throw new ShoalError('license-key-invalid', message, { hint: expectedKey });
  }
  return publicHalf(key);
}

/** The id of a public key: its RFC 7638 thumbprint. */
export async function licenseKeyId({ kty, crv, x }: LicensePublicKey): Promise<string> {
  const { calculateJwkThumbprint } = await loadJose();
  return calculateJwkThumbprint({ kty, crv, x });
}

async function withPublicHalf(privateKey: KeyObject): Promise<LicenseKey> {
  return { privateKey, ...(await publicHalf(createPublicKey(privateKey))) };
}

async function publicHalf(key: KeyObject): Promise<Pick<LicenseKey, 'publicKey' | 'kid'>> {
  const { x = '' } = key.export({ format: 'jwk' });
  const publicKey: LicensePublicKey = { kty: 'OKP', crv: 'Ed25519', x };
  return { publicKey, kid: await licenseKeyId(publicKey) };
}
