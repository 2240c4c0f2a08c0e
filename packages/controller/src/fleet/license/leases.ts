import { type Lease, longestLeaseMs, type SignedDocument, signDocument, type Tier } from '@shoal/common';
import { type EffectiveLicense, isLicensed } from './effective-license.js';

const hourMs = 3_600_000;
/** Term of a lease without a license, ms: 7 days. */
const defaultTermMs = 168 * hourMs;

export interface LeasesDeps {
  readonly clusterId: string;
  readonly privateKeyPem: string;
  /** The license in force. */
  readonly effective: () => EffectiveLicense;
  /** Upper limit for the term, ms. Default: none. */
  readonly ttlMs: number | undefined;
  /** Returns the next serial, higher than all before. */
  readonly serial: () => number;
  /** Trusted time, ms since the epoch. */
  readonly now: () => number;
}

/** Term of a new lease, ms: from the license, at most `ttlMs`. */
export function leaseTermMs(effective: EffectiveLicense, ttlMs: number | undefined): number {
  const { license } = effective;
  const own = isLicensed(effective) && license !== null ? license.leaseMs : defaultTermMs;
  return Math.min(own, ttlMs ?? longestLeaseMs, longestLeaseMs);
}

/** Grants leases to nodes, from the cluster's license or the free tier. */
export class Leases {
  readonly #deps: LeasesDeps;
  /** Last serials of nodes whose leases have higher serials than the next one here. */
  readonly #ahead = new Map<string, number>();
  #granted = 0;

  constructor(deps: LeasesDeps) {
    this.#deps = deps;
  }

  /** The current tier. */
  get tier(): Tier {
    return this.#deps.effective().tier;
  }

  /** Leases granted since the start. */
  get granted(): number {
    return this.#granted;
  }

  /** Term of a new lease, ms. */
  get termMs(): number {
    return leaseTermMs(this.#deps.effective(), this.#deps.ttlMs);
  }

  /** When to renew a lease, ms after it was granted: an hour, or a third of the term if that is shorter. */
  get renewAfterMs(): number {
    return Math.min(hourMs, this.termMs / 3);
  }

  /**
   * Records the serial of the node's last lease (0: none). It can be higher than any here if the controller's
   * store was restored from a backup.
   */
  lastSerial(node: string, serial: number): void {
    if (Number.isSafeInteger(serial)) this.#ahead.set(node, serial);
  }

  /**
   * Grants a node a new, signed lease.
   * @throws ShoalError `unavailable` if no serial is available
   */
  grant(node: string): SignedDocument {
    const { clusterId, privateKeyPem, now } = this.#deps;
    const effective = this.#deps.effective();
    const { tier, limits } = effective;
    const license = isLicensed(effective) ? effective.license : null;
    const issuedAt = now();
    const { termMs } = this;
    const lease: Lease = {
      format: 2,
      clusterId,
      node,
      serial: this.#serial(node),
      tier,
      limits: limits.service,
      features: limits.features,
      licenseId: license?.id ?? null,
      licenseExpiresAt: effective.coveredUntil,
      issuedAt,
      expiresAt: issuedAt + termMs,
      // A lease of a week has a grace period of a day.
      graceMs: Math.round(termMs / 7),
    };
    this.#granted += 1;
    return signDocument(lease, privateKeyPem);
  }

  /**
   * A serial higher than all before and than the node's last one. The latter only affects that node, so a
   * node that reports a wrong serial can't block others.
   */
  #serial(node: string): number {
    const next = this.#deps.serial();
    const last = this.#ahead.get(node) ?? 0;
    if (next > last || !Number.isSafeInteger(last + 1)) {
      this.#ahead.delete(node);
      return next;
    }
    this.#ahead.set(node, last + 1);
    return last + 1;
  }
}
