import { randomInt } from 'node:crypto';

/** No format needs these to be quoted or escaped. */
const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/** A random value of 32 letters and digits: 190 bits. */
export function randomSecret(): string {
  return Array.from({ length: 32 }, () => alphabet[randomInt(alphabet.length)]).join('');
}
