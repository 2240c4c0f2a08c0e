import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { memoizeLast } from '../../base/memoize.js';
import { canonicalJson } from './canonical-json.js';

/** An Ed25519 key pair, PEM (PKCS#8 and SPKI). */
export interface SigningKey {
  readonly privateKeyPem: string;
  readonly publicKeyPem: string;
}

/** A signed document as it is sent (`SignedDocument` in proto/shoal/v1/enrollment.proto). */
export interface SignedBytes {
  /** Canonical JSON, UTF-8. */
  readonly payload: Uint8Array;
  /** Ed25519 over payload, 64 bytes. */
  readonly signature: Uint8Array;
}

/** Creates a key for signing manifests, leases or licenses. */
export function createSigningKey(): SigningKey {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  return {
    privateKeyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    publicKeyPem: publicKey.export({ type: 'spki', format: 'pem' }).toString(),
  };
}

/** Signs a value: returns its canonical JSON (RFC 8785) and the Ed25519 signature (RFC 8032). */
export function signDocument(value: unknown, privateKeyPem: string): { payload: Buffer; signature: Buffer } {
  return signPayload(Buffer.from(canonicalJson(value), 'utf8'), privateKeyPem);
}

/** The same for canonical JSON that already exists. */
export function signPayload(payload: Buffer, privateKeyPem: string): { payload: Buffer; signature: Buffer } {
  return { payload, signature: sign(null, payload, privateKeys(privateKeyPem)) };
}

/**
 * Returns the document's value if its signature is valid; nothing is parsed before that. Throws
 * `permission_denied` with `what` (`manifest`, `lease`) in the message.
 */
export function verifyDocument<T>(document: SignedBytes, publicKeyPem: string, what: string): T {
  if (!verify(null, document.payload, publicKeys(publicKeyPem), document.signature)) {
    throw new ShoalError('signature-invalid', `${what} signature is invalid`, {
      hint: 'It was altered in transit, or signed by another cluster.',
    });
  }
  return JSON.parse(Buffer.from(document.payload).toString('utf8')) as T;
}

// Reading a key takes several times as long as signing with it.
const privateKeys = memoizeLast(createPrivateKey);
const publicKeys = memoizeLast(createPublicKey);
