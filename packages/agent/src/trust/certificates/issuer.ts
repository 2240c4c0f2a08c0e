import { X509Certificate } from 'node:crypto';
import { Backoff, coded, contentHash, createKeyAndCsr, type Logger, messageOf } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { TransientError } from '../../host/step-error.js';
import type { CertificateKeeper } from './certificate-keeper.js';
import { type HeldCertificate, heldOf, type NamedVersion, slotOf } from './supply.js';

/** Has the controller sign a request. `lifetimeMs`: how long the certificate is valid from now on. */
export type SignCertificate = (
  name: string,
  csrPem: string,
  service?: string,
) => Promise<{ readonly certificatePem: string; readonly lifetimeMs: number }>;

export interface IssuerOptions {
  readonly keeper: CertificateKeeper;
  /** Absent without a cluster. */
  readonly sign: SignCertificate | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A certificate was issued, or that failed. */
  readonly changed: () => void;
}

/** A longer lifetime is for outages of the controller, and doesn't keep a key in use for longer. */
const longestCycleMs = 30 * 86_400_000;

/** The next renewal of one certificate. */
interface Renewal {
  /** See `#keyOf`. */
  readonly order: string;
  /** By `Clock.elapsed`. */
  dueAt: number;
  /** Why the last request failed; empty: it didn't. */
  problem: string;
  request: Promise<void> | undefined;
  readonly backoff: Backoff;
}

/**
 * Gets this node's own certificates from the cluster's CA, and renews them after two thirds of their
 * lifetime, or after 20 days. It counts from the time of receipt, so this host's clock may differ from the controller's.
 */
export class Issuer {
  readonly #options: IssuerOptions;
  /** By `slotOf`. */
  readonly #renewals = new Map<string, Renewal>();
  #sleep: AbortController | undefined;
  #isStopped = false;

  constructor(options: IssuerOptions) {
    this.#options = options;
  }

  /** Call this at the start and after each supply. Failed requests are repeated at once: the link is open. */
  update(): void {
    const { keeper, clock, sign } = this.#options;
    if (sign === undefined) return;
    const known = new Map(this.#renewals);
    this.#renewals.clear();
    for (const order of keeper.orders) {
      const [slot, key] = [slotOf(order), this.#keyOf(order)];
      const renewal = known.get(slot)?.order === key ? known.get(slot) : undefined;
      const held = keeper.newest(slot);
      const dueAt = clock.elapsed() + (held && keeper.isRevoked(held) ? 0 : leftMs(held, key, clock.now()));
      if (renewal !== undefined) renewal.dueAt = renewal.problem === '' ? Math.min(renewal.dueAt, dueAt) : 0;
      const backoff = new Backoff({ first: 5000, longest: 600_000 });
      this.#renewals.set(slot, renewal ?? { order: key, dueAt, problem: '', request: undefined, backoff });
    }
    this.#run();
  }

  /** Why the certificate couldn't be issued or renewed; empty if nothing failed. */
  problem(slot: string): string {
    return this.#renewals.get(slot)?.problem ?? '';
  }

  /** Whether the newest certificate in this slot is about to be replaced. */
  isDue(slot: string): boolean {
    const renewal = this.#renewals.get(slot);
    return renewal !== undefined && (renewal.request !== undefined || renewal.problem !== '');
  }

  /** Waits for the first certificate in this slot, if it is ordered. Throws TransientError. */
  async first(slot: string): Promise<void> {
    const order = this.#options.keeper.orders.find((one) => slotOf(one) === slot);
    const renewal = this.#renewals.get(slot);
    if (order === undefined || renewal === undefined) return;
    await this.#renew(order, renewal);
    if (renewal.problem !== '')
      throw new TransientError(coded('certificate-not-issued', { detail: renewal.problem }));
  }

  /** Gets a certificate for a new key, without keeping it. Throws TransientError. */
  async issue(order: NamedVersion): Promise<HeldCertificate> {
    const { sign, clock } = this.#options;
    const key = this.#keyOf(order);
    try {
      if (sign === undefined) throw new TransientError('this node has no controller');
      const { keyPem, csrPem } = await createKeyAndCsr();
      const { certificatePem, lifetimeMs } = await sign(order.name, csrPem, order.service);
      const at = clock.now();
      // Nodes that got theirs in the same rollout shouldn't all reload at the same time.
      const renewAt = at + Math.min(lifetimeMs, longestCycleMs) * (2 / 3 - Math.random() / 20);
      return {
        ...heldOf({ ...order, chain: certificatePem, key: keyPem }),
        id: new X509Certificate(certificatePem).serialNumber.toLowerCase(),
        issued: { order: key, at, renewAt },
      };
    } catch (thrown) {
      throw new TransientError(`certificate "${order.name}" wasn't issued: ${messageOf(thrown)}`);
    }
  }

  /** Ends the renewals. An answer that arrives later is dropped. */
  stop(): void {
    this.#isStopped = true;
    this.#sleep?.abort();
  }

  /** Changes whenever the node needs another certificate. */
  #keyOf({ version, hosts }: NamedVersion): string {
    return contentHash([version, ...hosts, this.#options.keeper.ca].join(' '));
  }

  /** Starts the requests that are due, and sleeps until the next one. */
  #run(): void {
    const { keeper, clock } = this.#options;
    this.#sleep?.abort();
    if (this.#isStopped) return;
    let nextAt = Number.POSITIVE_INFINITY;
    for (const order of keeper.orders) {
      const renewal = this.#renewals.get(slotOf(order));
      if (renewal === undefined || renewal.request !== undefined) continue;
      if (renewal.dueAt <= clock.elapsed()) void this.#renew(order, renewal);
      else nextAt = Math.min(nextAt, renewal.dueAt);
    }
    if (!Number.isFinite(nextAt)) return;
    this.#sleep = new AbortController();
    const { signal } = this.#sleep;
    void clock.sleep(nextAt - clock.elapsed(), signal).then(() => signal.aborted || this.#run());
  }

  /** Joins the request in progress, or starts one. Never rejects. */
  #renew(order: NamedVersion, renewal: Renewal): Promise<void> {
    renewal.request ??= this.#request(order, renewal).then(() => {
      renewal.request = undefined;
      if (!this.#isStopped) this.#options.changed();
      this.#run();
    });
    return renewal.request;
  }

  async #request(order: NamedVersion, renewal: Renewal): Promise<void> {
    const { keeper, clock, logger } = this.#options;
    try {
      const issued = await this.issue(order);
      if (this.#isStopped || this.#renewals.get(slotOf(order)) !== renewal) return;
      keeper.add(issued);
      renewal.problem = '';
      renewal.backoff.reset();
      renewal.dueAt = clock.elapsed() + leftMs(issued, renewal.order, clock.now());
      logger.info(
        { certificate: order.name, service: order.service, expiresAt: new Date(issued.notAfter) },
        'certificate issued',
      );
    } catch (thrown) {
      renewal.problem = messageOf(thrown);
      renewal.dueAt = clock.elapsed() + renewal.backoff.next();
      logger.warn({ certificate: order.name, service: order.service }, `${renewal.problem}; retrying`);
    }
  }
}

/** Time until the renewal, in ms. If the clock was set back since the receipt, the age is unknown. */
function leftMs(held: HeldCertificate | undefined, order: string, now: number): number {
  const issued = held?.issued;
  if (issued === undefined || issued.order !== order || now < issued.at) return 0;
  // Agents before 0.3.0 planned it for two thirds of any lifetime.
  return Math.min(issued.renewAt, issued.at + (longestCycleMs * 2) / 3) - now;
}
