import { isCheckout } from '../base/installation.js';
import { loadJose } from './jose.js';
import type { License, LicenseContext, LicenseStatus } from './license.js';
import { claimProblems, type LicenseClaims, licenseOfClaims } from './license-claims.js';
import { LicenseRefused } from './license-refused.js';
import { licenseStatus } from './license-status.js';
import { type LicenseParts, splitLicense } from './license-text.js';
import type { TrustedLicenseKey, TrustedLicenseKeys } from './trusted-license-keys.js';

/** The only accepted algorithm: Ed25519, by its JOSE name (RFC 8037). */
export const licenseAlgorithm = 'EdDSA';

/** The JWS `typ`. It keeps other tokens with the same key from being used as licenses. */
export const licenseType = 'shoal-license+jwt';

/** If a license was issued this much later than now, the clock is wrong, in ms. */
const clockDoubtMs = 86_400_000;

/**
 * Returns the content of a license if it is signed by a trusted key. Dates and cluster aren't checked. Throws
 * LicenseRefused.
 */
export async function openLicense(text: string, trust: TrustedLicenseKeys): Promise<License> {
  const parts = splitLicense(text);
  const key = trustedKeyOf(parts, trust);
  await checkSignature(parts.text, key);
  const { claims } = parts;
  checkContent(claims);
  if (claims.iss !== key.vendor) {
    const message = `names the vendor ${JSON.stringify(claims.iss)}, but its key belongs to ${JSON.stringify(key.vendor)}`;
    throw new LicenseRefused('content', message, 'ask the vendor for one in its own name');
  }
  return licenseOfClaims(claims, key.kid);
}

/**
 * Returns the license and its status if it is in force here and now. Otherwise throws LicenseRefused with the
 * cause as `reason`, and with the license if its signature is valid, so that an expired one can be shown.
 */
export async function verifyLicense(
  text: string,
  trust: TrustedLicenseKeys,
  context: LicenseContext,
): Promise<{ license: License; status: LicenseStatus }> {
  const license = await openLicense(text, trust);
  return { license, status: judgeLicense(license, context) };
}

/** Checks an opened license again, without its text. Throws LicenseRefused like `verifyLicense`. */
export function judgeLicense(
  license: License,
  { clusterId, now, asked = false, takenId }: LicenseContext,
): LicenseStatus {
  const refuse = (
    reason: 'other-cluster' | 'clock-doubtful' | 'not-yet-valid' | 'expired',
    message: string,
    hint: string,
  ) => new LicenseRefused(reason, message, hint, license);
  const { cluster, issuedAt, notBefore, customer, id } = license;
  if (cluster !== 'any' && cluster !== clusterId) {
    const hint = `ask ${license.vendor} for one for ${clusterId}`;
    throw refuse('other-cluster', `is for the cluster ${cluster}, but this one is ${clusterId}`, hint);
  }
  const clock = asked ? `checked for ${iso(now)}` : `the current time is ${iso(now)}`;
  if (!asked && issuedAt > now + clockDoubtMs) {
    const message = `was issued at ${iso(issuedAt)}, but ${clock}: the clock is probably wrong`;
    throw refuse('clock-doubtful', message, "correct this host's clock");
  }
  const status = licenseStatus(license, now);
  if (status.state === 'not-yet-valid') {
    throw refuse('not-yet-valid', `is not valid before ${iso(notBefore)}; ${clock}`, 'install it then');
  }
  if (status.state === 'expired') {
    const grace =
      status.graceEndsAt > status.expiresAt ? `, its grace period at ${iso(status.graceEndsAt)}` : '';
    const hint = `ask ${license.vendor} to renew ${id} for ${customer}`;
    const setClock = asked || id === takenId ? '' : "; or correct this host's clock, if that is wrong";
    throw refuse('expired', `expired at ${iso(status.expiresAt)}${grace}; ${clock}`, `${hint}${setClock}`);
  }
  return status;
}

function trustedKeyOf({ header }: LicenseParts, trust: TrustedLicenseKeys): TrustedLicenseKey {
  const { alg, typ, kid, ...others } = header;
  const fromVendor = 'use only licenses from the vendor';
  if (alg !== licenseAlgorithm) {
    const message = `is signed with the algorithm ${short(alg)}, expected "${licenseAlgorithm}"`;
    throw new LicenseRefused('algorithm', message, fromVendor);
  }
  const [other] = Object.keys(others);
  if (other !== undefined) {
    const message = `has the unknown field ${short(other)} in its header; only alg, typ and kid are allowed`;
    throw new LicenseRefused('algorithm', message, fromVendor);
  }
  if (typ !== licenseType) {
    throw new LicenseRefused(
      'not-a-license',
      `is of the type ${short(typ)}, expected "${licenseType}"`,
      fromVendor,
    );
  }
  const revoked = trust.revoked.find((entry) => entry.kid === kid);
  if (revoked !== undefined) {
    const message = `is signed with the key ${revoked.kid}, revoked at ${revoked.at}: ${revoked.reason}`;
    throw new LicenseRefused(
      'key-revoked',
      message,
      'ask the vendor for one that is signed with another key',
    );
  }
  const key = trust.keys.find((entry) => entry.kid === kid);
  if (key !== undefined) return key;
  const none = trust.keys.length === 0;
  const what = none ? 'this build trusts no vendor' : "it is another vendor's, or newer than this build";
  const help = none ? 'install the packages that the vendor built' : 'upgrade Shoal, or ask the vendor';
  throw new LicenseRefused(
    'key-unknown',
    `is signed with the key ${isKeyId(kid) ? kid : short(kid)}, which this build of Shoal doesn't know`,
    `${what}: ${isCheckout ? "start the demo with the vendor's list, SHOAL_LICENSE_KEYS=FILE npm start" : help}`,
  );
}

async function checkSignature(text: string, key: TrustedLicenseKey): Promise<void> {
  const { compactVerify, errors } = await loadJose();
  try {
    await compactVerify(text, { ...key.publicKey }, { algorithms: [licenseAlgorithm] });
  } catch (thrown) {
    if (!(thrown instanceof errors.JOSEError)) throw thrown;
    const message = 'has an invalid signature: it was altered, or signed with another key than it names';
    throw new LicenseRefused('signature', message, 'copy the complete text again, as the vendor sent it');
  }
}

function checkContent(claims: object): asserts claims is LicenseClaims {
  const format: unknown = (claims as { shoal?: { format?: unknown } | null }).shoal?.format;
  if (typeof format === 'number' && format !== 1) {
    throw new LicenseRefused(
      'content',
      `has the format ${format}, but this version supports only 1`,
      'upgrade Shoal',
    );
  }
  const problems = claimProblems(claims);
  if (problems.length === 0) return;
  const message = `has content that this version doesn't support: ${problems.join('; ')}`;
  throw new LicenseRefused('content', message, 'upgrade Shoal, or ask the vendor');
}

function isKeyId(kid: unknown): kid is string {
  return typeof kid === 'string' && /^[\w-]{43}$/.test(kid);
}

/** Shortens unverified text, and removes characters that could control a terminal. */
function short(value: unknown): string {
  if (value === undefined) return 'none';
  const text = JSON.stringify(value).replace(/[^\x20-\x7e]/g, '?');
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

function iso(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d{3}Z$/, 'Z');
}
