import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { ShoalError } from '../../base/errors/shoal-error.js';

/** Length of an encryption key, in bytes (AES-256). */
export const sealKeyBytes = 32;

const cipher = 'aes-256-gcm';
const format = 1;
const nonceBytes = 12;
const tagBytes = 16;

/** The context that an encrypted text is bound to. Decrypting it in another context fails. */
export type SealContext = readonly string[];

/**
 * Encrypts a text with AES-256-GCM and the context as associated data. The result is a format byte, a random
 * nonce (12 bytes), the tag (16 bytes) and the ciphertext.
 */
export function sealText(text: string, key: Uint8Array, context: SealContext): Buffer {
  return sealBytes(Buffer.from(text, 'utf8'), key, context);
}

/** Like `sealText`, for any bytes. */
export function sealBytes(bytes: Uint8Array, key: Uint8Array, context: SealContext): Buffer {
  const nonce = randomBytes(nonceBytes);
  const sealing = createCipheriv(cipher, key, nonce, { authTagLength: tagBytes });
  sealing.setAAD(associated(context));
  const sealed = Buffer.concat([sealing.update(bytes), sealing.final()]);
  return Buffer.concat([Buffer.of(format), nonce, sealing.getAuthTag(), sealed]);
}

/**
 * Decrypts the output of `sealText` with the same key and context. Throws `permission_denied` with `what` in
 * the message if that fails.
 */
export function openText(sealed: Uint8Array, key: Uint8Array, context: SealContext, what: string): string {
  const bytes = openBytes(sealed, key, context);
  if (bytes === undefined) throw notOpened(what);
  return bytes.toString('utf8');
}

/** Decrypts the output of `sealBytes`. Undefined if it was altered, or if key or context differ. */
export function openBytes(sealed: Uint8Array, key: Uint8Array, context: SealContext): Buffer | undefined {
  const bytes = Buffer.from(sealed);
  if (bytes.length <= nonceBytes + tagBytes || bytes[0] !== format) return undefined;
  try {
    const nonce = bytes.subarray(1, 1 + nonceBytes);
    const opening = createDecipheriv(cipher, key, nonce, { authTagLength: tagBytes });
    opening.setAAD(associated(context));
    opening.setAuthTag(bytes.subarray(1 + nonceBytes, 1 + nonceBytes + tagBytes));
    return Buffer.concat([opening.update(bytes.subarray(1 + nonceBytes + tagBytes)), opening.final()]);
  } catch {
    return undefined;
  }
}

/** The error for a text that can't be decrypted. It doesn't reveal the exact cause. */
export function notOpened(what: string): ShoalError {
  return new ShoalError('secret-undecryptable', `${what} can't be decrypted`, {
    hint: 'It was altered, or encrypted with another key or for another host.',
  });
}

/** Different contexts have different bytes. */
function associated(context: SealContext): Buffer {
  return Buffer.from(JSON.stringify(context), 'utf8');
}
