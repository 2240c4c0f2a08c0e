import type { KeyObject } from 'node:crypto';
import { createPrivateKey, createPublicKey, diffieHellman, generateKeyPairSync, hkdfSync } from 'node:crypto';
import { notOpened, openText, type SealContext, sealKeyBytes, sealText } from './seal.js';

/** The curve of the keys in certificates (`certificate-authority.ts`). */
const curve = 'P-256';
/** Size of an uncompressed point: a format byte and both coordinates. */
const pointBytes = 65;
const coordinateBytes = 32;
const info = 'shoal secret for a node';

/**
 * Encrypts a text for the holder of a P-256 private key (ECIES). The result is the public key of a new key
 * pair, followed by `sealText` with a key that HKDF-SHA256 derives from the ECDH secret, with both public
 * keys as salt. `publicKey`: from the node's certificate.
 */
export function sealForKey(text: string, publicKey: KeyObject, context: SealContext): Buffer {
  const recipient = pointOf(publicKey);
  const fresh = generateKeyPairSync('ec', { namedCurve: curve });
  const sender = pointOf(fresh.publicKey);
  const shared = diffieHellman({ privateKey: fresh.privateKey, publicKey });
  return Buffer.concat([sender, sealText(text, derive(shared, sender, recipient), context)]);
}

/**
 * Decrypts the output of `sealForKey` for this key and context. Throws `permission_denied` with `what` in the
 * message if that fails.
 */
export function openWithKey(
  sealed: Uint8Array,
  privateKeyPem: string,
  context: SealContext,
  what: string,
): string {
  const bytes = Buffer.from(sealed);
  const sender = bytes.subarray(0, pointBytes);
  const privateKey = createPrivateKey(privateKeyPem);
  const recipient = pointOf(createPublicKey(privateKey));
  let shared: Buffer;
  try {
    // Fails if this isn't a point on the curve.
    shared = diffieHellman({ privateKey, publicKey: keyOf(sender) });
  } catch {
    throw notOpened(what);
  }
  return openText(bytes.subarray(pointBytes), derive(shared, sender, recipient), context, what);
}

function derive(shared: Buffer, sender: Buffer, recipient: Buffer): Buffer {
  return Buffer.from(hkdfSync('sha256', shared, Buffer.concat([sender, recipient]), info, sealKeyBytes));
}

function pointOf(key: KeyObject): Buffer {
  const { x = '', y = '' } = key.export({ format: 'jwk' });
  return Buffer.concat([Buffer.of(4), Buffer.from(x, 'base64url'), Buffer.from(y, 'base64url')]);
}

function keyOf(point: Buffer): KeyObject {
  if (point.length !== pointBytes || point[0] !== 4) throw new Error('not a point');
  const x = point.subarray(1, 1 + coordinateBytes).toString('base64url');
  const y = point.subarray(1 + coordinateBytes).toString('base64url');
  return createPublicKey({ key: { kty: 'EC', crv: curve, x, y }, format: 'jwk' });
}
