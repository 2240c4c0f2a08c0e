import type { Lease } from '@shoal/common';
import type { History, Terms } from './history.js';
import { beginning } from './host.js';

/** The simulated controllers of two clusters. The node belongs to one of them or to none. */
export class SimController {
  isUp = true;
  /** Whether it grants leases to linked nodes. */
  grants = true;
  /** How far its clock is ahead of true time, milliseconds. */
  ahead = 0;
  terms: Terms;
  cluster: string | null = 'a';
  readonly #serials = new Map<string, number>();
  /** The next serial must be higher. */
  #last = 0;

  constructor({ terms }: History) {
    this.terms = terms;
  }

  /** Whether a node that connects gets a lease. */
  get serves(): boolean {
    return this.isUp && this.grants && this.cluster !== null;
  }

  /** A link was opened. `serial`: the node's last one from this cluster. */
  hello(serial: number): void {
    this.#last = serial;
  }

  /** Restores its store from a backup. */
  restore(): void {
    this.#last = 0;
    this.#serials.clear();
  }

  lease(now: number): Lease {
    const clusterId = this.cluster ?? '';
    const next = (this.#serials.get(clusterId) ?? 0) + 1;
    this.#serials.set(clusterId, next);
    this.#last = Math.max(next, this.#last + 1);
    const issuedAt = Math.floor(beginning + now + this.ahead);
    return {
      format: 2,
      clusterId,
      node: 'n',
      serial: this.#last,
      tier: 'premium',
      limits: {},
      features: [],
      licenseId: 'l',
      licenseExpiresAt: null,
      issuedAt,
      expiresAt: issuedAt + this.terms.termMs,
      graceMs: this.terms.graceMs,
    };
  }
}
