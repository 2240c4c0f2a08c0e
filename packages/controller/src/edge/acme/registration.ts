import { type OperationInput, ShoalError } from '@shoal/common';
import type { Registration } from './accounts.js';

/** What an order provides for the account. @throws ShoalError `invalid_input`, `secret-unknown` */
export async function registrationOf(
  { email, agreeTerms, eabKeyId, eabKey, eabSecret }: OperationInput<'certificate.order'>,
  secret: (name: string) => Promise<string>,
): Promise<Registration> {
  const keys = [eabKey, eabSecret].filter((source) => source !== undefined);
  if (keys.length !== (eabKeyId === undefined ? 0 : 1)) {
    throw new ShoalError(
      'acme-order-invalid',
      'External account binding needs a key ID and exactly one key',
      {
        hint: 'Give both, or neither (--eab-key-id with either --eab-key-file or --eab-secret).',
      },
    );
  }
  if (eabKeyId === undefined) return { email, agreeTerms };
  const hmacKey = (eabSecret === undefined ? (eabKey ?? '') : await secret(eabSecret)).trim();
  if (!/^[\w+/-]+=*$/.test(hmacKey)) {
    throw new ShoalError('acme-order-invalid', "The key for external account binding isn't base64url", {
      hint: 'Use the key exactly as the CA shows it.',
    });
  }
  return { email, agreeTerms, binding: { kid: eabKeyId, hmacKey } };
}
