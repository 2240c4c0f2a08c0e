import { ShoalError } from '../base/errors/shoal-error.js';
import { loadJose } from './jose.js';
import type { License } from './license.js';
import { claimProblems, claimsOfLicense } from './license-claims.js';
import type { LicenseKey } from './license-key.js';
import { maxLicenseBytes } from './license-text.js';
import { licenseAlgorithm, licenseType } from './verify-license.js';

/** Signs a license and returns it as one line of text. Throws `invalid_input` for invalid content. */
export async function issueLicense(license: Omit<License, 'keyId'>, key: LicenseKey): Promise<string> {
  const claims = claimsOfLicense(license);
  const problems = claimProblems(claims);
  if (problems.length > 0)
    throw new ShoalError('license-request-invalid', `the license is invalid: ${problems.join('; ')}`);
  const { CompactSign } = await loadJose();
  const text = await new CompactSign(Buffer.from(JSON.stringify(claims)))
    .setProtectedHeader({ alg: licenseAlgorithm, typ: licenseType, kid: key.kid })
    .sign(key.privateKey);
  if (text.length <= maxLicenseBytes) return text;
  throw new ShoalError(
    'license-request-too-large',
    `the license is too large: ${text.length} bytes, expected at most ${maxLicenseBytes}`,
  );
}
