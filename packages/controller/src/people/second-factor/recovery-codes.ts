import { ShoalError } from '@shoal/common';
import { Secret } from 'otpauth';
import { hashOf, isSecretOf } from '../access/secrets.js';

/** Ten new codes and their hashes. Each has 120 random bits, so it needs no slow hash and no rate limit. */
export function newRecoveryCodes(): { readonly codes: string[]; readonly hashes: string[] } {
  const plain = Array.from({ length: 10 }, () => new Secret({ size: 15 }).base32);
  return {
    codes: plain.map((code) => code.toLowerCase().replaceAll(/(.{6})(?=.)/g, '$1-')),
    hashes: plain.map(hashOf),
  };
}

/**
 * The hashes that are left after using this plain code.
 * @throws ShoalError `permission_denied`
 */
export function withoutRecoveryCode(hashes: readonly string[], code: string): string[] {
  const left = hashes.filter((hash) => !isSecretOf(code, hash));
  if (left.length < hashes.length) return left;
  throw new ShoalError('second-factor-wrong', 'Wrong code', {
    hint: 'Codes from an app have six digits. Recovery codes have 24 characters, and each works once.',
  });
}
