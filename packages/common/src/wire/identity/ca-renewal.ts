import { X509Certificate } from 'node:crypto';
import { splitPem } from './principal.js';

/** A CA should be renewed this long before it expires, ms. Then it still outlasts a year without the controller. */
export const caRenewalMs: number = 400 * 86_400_000;

/** When the last of a CA's certificates expires, ms since the epoch. */
export function caExpiry(caPem: string): number {
  return Math.max(...splitPem(caPem).map((pem) => Date.parse(new X509Certificate(pem).validTo)));
}

/** Whether `other` is a certificate of the same CA: it has that CA's key, and is signed with it. */
export function isSameCa(ca: X509Certificate, other: X509Certificate): boolean {
  return other.ca && other.publicKey.equals(ca.publicKey) && other.verify(ca.publicKey);
}
