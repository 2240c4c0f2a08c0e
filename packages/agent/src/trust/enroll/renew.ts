import { X509Certificate } from 'node:crypto';
import {
  Backoff,
  caExpiry,
  caRenewalMs,
  certificateFingerprint,
  createKeyAndCsr,
  fetchCaByFingerprint,
  type Logger,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import { renewalClient, requestIdentity } from './channel.js';
import { identityOf, type NodeIdentity, renewalDue } from './stored-identity.js';

/** What renewal needs. */
export interface RenewalOptions {
  /** The controller's present address. */
  controller(): string;
  readonly logger: Logger;
  identity(): NodeIdentity;
  /** Saves and uses the new identity. */
  renewed(identity: NodeIdentity): Promise<void>;
  readonly now?: () => number;
}

/** How long to wait for the controller's answer, milliseconds. */
const timeoutMs = 10_000;
/** Longest timer, milliseconds: the clock may be changed meanwhile. */
const longestWait = 3600_000;

/**
 * Renews the certificate with a new key after two thirds of its lifetime, and retries until it succeeds. If the CA
 * expires soon, it does so as soon as that was renewed.
 */
export class CertificateRenewal {
  readonly #options: RenewalOptions;
  readonly #now: () => number;
  readonly #backoff = new Backoff({ first: 5000, longest: 600_000 });
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  #isRequested = false;
  #isRenewing = false;

  constructor(options: RenewalOptions) {
    this.#options = options;
    this.#now = options.now ?? Date.now;
  }

  start(): void {
    this.#schedule(0);
  }

  /** Renews the certificate before it is due. */
  renewNow(): void {
    this.#isRequested = true;
    this.retryNow();
  }

  /** The controller is back, so a renewal that is due needn't wait for its next try. */
  retryNow(): void {
    if (!this.#isRenewing) this.#schedule(0);
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #schedule(waitMs: number): void {
    if (this.#stopped) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#due(), Math.min(Math.max(waitMs, 0), longestWait));
    this.#timer.unref();
  }

  async #due(): Promise<void> {
    const identity = this.#options.identity();
    const left = renewalDue(identity) - this.#now();
    this.#isRenewing = true;
    try {
      const caPem = await this.#renewedCa(identity.caPem);
      if (left > 0 && !this.#isRequested && caPem === identity.caPem) return this.#schedule(left);
      const fresh = await renew(this.#options.controller(), { ...identity, caPem }, this.#now());
      if (this.#stopped) return;
      await this.#options.renewed(fresh);
      this.#isRequested = false;
      this.#backoff.reset();
      this.#options.logger.info({ expiresAt: new Date(fresh.expiresAt) }, 'certificate renewed');
      this.#schedule(renewalDue(fresh) - this.#now());
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      const record = {
        code: error.code,
        reason: error.message,
        hint: error.hint,
        expiresAt: new Date(identity.expiresAt),
      };
      const level = error.code === 'unauthenticated' ? 'error' : 'warn';
      this.#options.logger[level](record, 'renewing the certificate failed; retrying');
      this.#schedule(this.#backoff.next());
    } finally {
      this.#isRenewing = false;
    }
  }

  /** The CA's own key vouches for its renewal, so this also works after the known certificate has expired. */
  async #renewedCa(known: string): Promise<string> {
    const end = caExpiry(known);
    if (end - this.#now() > caRenewalMs) return known;
    const fingerprint = certificateFingerprint(new X509Certificate(known));
    const controller = parseAddress(this.#options.controller());
    const presented = await fetchCaByFingerprint({ ...controller, fingerprint, timeoutMs });
    return caExpiry(presented) > end ? presented : known;
  }
}

async function renew(controller: string, identity: NodeIdentity, now: number): Promise<NodeIdentity> {
  const { keyPem, csrPem } = await createKeyAndCsr();
  const client = renewalClient(controller, identity);
  const answer = await requestIdentity(client, timeoutMs, (options, done) =>
    client.renew({ csrPem }, options, done),
  );
  return identityOf(answer, keyPem, now);
}
