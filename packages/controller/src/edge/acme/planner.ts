import { X509Certificate } from 'node:crypto';
import { ignoreDiskFull, type Logger, type ShoalError } from '@shoal/common';
import type { CertificateStore } from '../../records/certificates/certificate-store.js';
import type { CaConnection } from './ca-connection.js';
import { CaError } from './ca-error.js';
import { issuedOf } from './check-issued.js';
import type { OrderSettings } from './order-settings.js';
import { fetchRenewalInfo } from './renewal-info.js';
import type { Renewals } from './renewals.js';
import {
  afterCheck,
  afterFailure,
  afterRestore,
  claimMs,
  endOf,
  isClaimed,
  nextAttemptAt,
  type Renewal,
} from './schedule.js';

/** What `Planner` needs. */
export interface PlannerDeps {
  readonly renewals: Renewals;
  readonly certificateStore: Pick<CertificateStore, 'get' | 'load'>;
  readonly connect: (settings: OrderSettings) => CaConnection;
  readonly signal: AbortSignal;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Applies the rules of `schedule.ts` to the stored renewals. */
export class Planner {
  readonly #deps: PlannerDeps;

  constructor(deps: PlannerDeps) {
    this.#deps = deps;
  }

  /** Counts the previous leader's attempts as failed, so that restarts can't exceed the CA's limits. */
  async failClaimed(error: ShoalError): Promise<void> {
    for (const renewal of this.#deps.renewals.list()) {
      if (renewal.claim !== undefined) await this.fail(renewal, error).catch(ignoreDiskFull);
    }
  }

  /** Brings a renewal up to date, and returns it if it is due. */
  async due(name: string): Promise<Renewal | undefined> {
    const { renewals, now } = this.#deps;
    await this.followCertificate(name);
    const known = renewals.get(name);
    // Before the decision, because it also shows whether the clock has jumped.
    if (known !== undefined && endOf(known.check, now()) <= now()) await this.check(known);
    const renewal = renewals.get(name);
    return renewal !== undefined && nextAttemptAt(renewal, now()) <= now() ? renewal : undefined;
  }

  /** Reserves a renewal for this controller. False if another one has it, or has just tried it. */
  claim(renewal: Renewal): Promise<boolean> {
    const now = this.#deps.now();
    return this.#deps.renewals.update(renewal, (present) =>
      isClaimed(present, now) || present.failures !== renewal.failures
        ? undefined
        : { ...present, claim: { since: now, ms: claimMs } },
    );
  }

  /** Asks the CA for its advice and its time. */
  async check(renewal: Renewal): Promise<void> {
    const { renewals, connect, signal, logger, now } = this.#deps;
    const answer = await fetchRenewalInfo(connect(renewal.settings), renewal.issued.renewalId).catch(
      (error: unknown) => {
        signal.throwIfAborted();
        logger.warn({ certificate: renewal.name, err: error }, 'no renewal advice from the CA');
        return undefined;
      },
    );
    await renewals.update(renewal, (present) => afterCheck(present, answer, now(), Math.random()));
  }

  /** Records a failed attempt. */
  async fail(renewal: Renewal, error: ShoalError): Promise<void> {
    const { reason, message, hint = '' } = error;
    const failure = { at: this.#deps.now(), reason, message, hint };
    const retryAfterMs = error instanceof CaError ? error.retryAfterMs : 0;
    await this.#deps.renewals.update(renewal, (present) => afterFailure(present, failure, retryAfterMs));
  }

  /** Updates a renewal after its certificate was removed, imported, or restored to its previous version. */
  async followCertificate(name: string): Promise<void> {
    const { renewals, certificateStore, now } = this.#deps;
    const renewal = renewals.get(name);
    if (renewal === undefined || this.#isCurrent(renewal)) return;
    await certificateStore.load();
    if (this.#isCurrent(renewal)) return;
    const stored = certificateStore.get(name);
    if (stored?.source !== 'acme') return renewals.remove(renewal);
    const issued = await issuedOf(new X509Certificate(stored.chain));
    await renewals.update(renewal, (present) => afterRestore(present, issued, now()));
  }

  #isCurrent({ name, issued }: Renewal): boolean {
    const stored = this.#deps.certificateStore.get(name);
    return stored?.source === 'acme' && stored.details[0]?.serial === issued.serial;
  }
}
