import type { ErrorReason } from '../../base/errors/reasons.js';
import { ShoalError } from '../../base/errors/shoal-error.js';

/** Pattern of a secret's name. */
export const secretNamePattern = '^[a-z0-9][a-z0-9._-]{0,62}$';

/** Describes a valid secret name in error messages. */
export const secretNameExpected =
  "a secret name: 1 to 63 characters from a-z, 0-9, '-', '.' and '_', starting with a letter or digit";

/** Maximum length of a value, in bytes of UTF-8. Encrypted and as base64, it must fit into a value of the store. */
export const longestSecret: number = 512 * 1024;

/**
 * Minimum length of a value, in characters. Redacting shorter ones would damage other text and make them easy
 * to guess.
 */
const shortestSecret = 4;

/** Throws `invalid_input` if this isn't a valid secret name. */
export function validateSecretName(name: string): void {
  if (new RegExp(secretNamePattern).test(name)) return;
  throw new ShoalError(
    'secret-name-invalid',
    `expected ${secretNameExpected}, found ${JSON.stringify(name.slice(0, 80))}`,
  );
}

/** Throws `invalid_input` if this isn't a valid value. The message doesn't contain it. */
export function validateSecretValue(name: string, value: string): void {
  const refuse = (cause: ErrorReason, why: string, hint?: string) =>
    new ShoalError(cause, `the value of secret "${name}" ${why}`, hint === undefined ? {} : { hint });
  if (value.trim().length < shortestSecret) {
    throw refuse(
      'secret-value-too-short',
      `is shorter than ${shortestSecret} characters, not counting white space around it`,
      "Such short values can't be hidden in logs and other output.",
    );
  }
  if (Buffer.byteLength(value) > longestSecret)
    throw refuse(
      'secret-value-too-large',
      `is larger than ${longestSecret / 1024} KiB, the limit of a secret`,
    );
  if (value.includes('\0') || /\p{Surrogate}/u.test(value)) {
    throw refuse(
      'secret-value-not-text',
      'is not text',
      'Encode binary values, for example as base64, and decode them where they are used.',
    );
  }
}
