import {
  judgeLicense,
  type License,
  LicenseRefused,
  licenseBeginsAt,
  openLicense,
  type TrustedLicenseKeys,
} from '@shoal/common';
import type { JudgedLicense } from './effective-license.js';
import { maxLicenses, type StoredLicense, textHash } from './installed-licenses.js';
import { provenTime } from './proven-time.js';
import type { PredictedTime, StoredClock } from './stored-clock.js';

/** What a new license is checked against. */
export interface InstallContext {
  readonly trust: TrustedLicenseKeys;
  readonly clusterId: string;
  readonly clock: StoredClock;
  /** Trusted time. */
  readonly now: number;
  /** Valid licenses that are already installed, including those that start later. */
  readonly others: readonly License[];
  /** Whether a license with this id was ever installed or in force here. */
  readonly wasSeen: (id: string) => boolean;
}

/**
 * Checks a new license, which may also start later, and returns what installing it does to the trusted time.
 * Nothing is changed yet.
 * @throws ShoalError why the license is refused
 */
export async function checkNewLicense(
  text: string,
  { trust, clusterId, clock, now, others, wasSeen }: InstallContext,
): Promise<{ readonly license: License; readonly time: PredictedTime }> {
  const license = await openLicense(text, trust);
  const proven = provenTime([...others, license], { now, wall: clock.wall });
  try {
    checkAcceptable(license, clusterId, proven);
    return { license, time: clock.predict('attest', proven) };
  } catch (refused) {
    // The trusted time followed a clock that ran far ahead for long. A license that is valid now and was
    // never used here proves the real time.
    if (clock.doubt?.kind !== 'behind') throw refused;
    judgeLicense(license, { clusterId, now: clock.wall });
    if (wasSeen(license.id)) throw refused;
    return { license, time: clock.predict('restart', license.issuedAt) };
  }
}

/**
 * The installed licenses after adding one.
 *
 * A license that is valid now replaces expired ones, and older ones with the same id. One that starts later
 * only replaces expired ones if there are too many.
 */
export async function withNewLicense(
  installed: readonly StoredLicense[],
  added: StoredLicense,
  {
    license,
    now,
    judge,
  }: {
    /** The content of `added`. */
    readonly license: License;
    readonly now: number;
    readonly judge: (one: StoredLicense) => Promise<JudgedLicense>;
  },
): Promise<readonly StoredLicense[]> {
  const hash = textHash(added.text);
  const others = installed.filter(({ text }) => textHash(text) !== hash);
  const judged = await Promise.all(others.map(judge));
  const hasExpired = (_: StoredLicense, index: number): boolean =>
    judged[index]?.problem?.reason === 'expired';
  if (licenseBeginsAt(license) > now) {
    // Until the new one starts, the license that expired last is still shown as the cluster's.
    const excess = Math.max(0, others.length + 1 - maxLicenses);
    const gone = others
      .filter(hasExpired)
      .sort((a, b) => a.known.expiresAt - b.known.expiresAt)
      .slice(0, excess);
    return [...others.filter((one) => !gone.includes(one)), added];
  }
  const isOlder = ({ id }: StoredLicense, index: number): boolean =>
    id === license.id && (judged[index]?.license?.issuedAt ?? 0) <= license.issuedAt;
  return [...others.filter((one, index) => !hasExpired(one, index) && !isOlder(one, index)), added];
}

function checkAcceptable(license: License, clusterId: string, now: number): void {
  try {
    judgeLicense(license, { clusterId, now });
  } catch (thrown) {
    if (!(thrown instanceof LicenseRefused && thrown.refusal === 'not-yet-valid')) throw thrown;
  }
}
