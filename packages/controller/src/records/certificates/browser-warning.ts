import type { CertificateDetails } from '@shoal/common';

/** Keys that OpenSSL takes, and the browsers that don't. */
const refusers: readonly (readonly [type: RegExp, who: string])[] = [
  [/^(Ed|RSA-PSS)/, 'Browsers'],
  [/^ECDSA P-521$/, 'Chrome and Edge'],
];

/** Why browsers can't connect to a server with this chain; undefined if its keys are fine for them. */
export function browserWarning(chain: readonly Pick<CertificateDetails, 'keyType'>[]): string | undefined {
  for (const [index, { keyType }] of chain.entries()) {
    const [, who] = refusers.find(([type]) => type.test(keyType)) ?? [];
    if (who === undefined) continue;
    return `${who} refuse ${index === 0 ? 'its' : "its issuer's"} key, ${keyType}. For a website, use ECDSA P-256 or RSA.`;
  }
  return undefined;
}
