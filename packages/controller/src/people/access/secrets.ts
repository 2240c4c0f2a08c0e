import { randomBytes, timingSafeEqual } from 'node:crypto';
import { sha256 } from '@shoal/common';

/** 256 random bits, for URLs and cookies. */
export function newSecret(): string {
  return randomBytes(32).toString('base64url');
}

/** The stored form of a secret. One round of SHA-256 is enough for random secrets. */
export function hashOf(secret: string): string {
  return sha256(secret);
}

/** Whether the secret has this hash, compared in constant time. */
export function isSecretOf(secret: string, hash: string): boolean {
  return timingSafeEqual(Buffer.from(hashOf(secret)), Buffer.from(hash.padEnd(64).slice(0, 64)));
}
