import type { Lease } from '@shoal/common';
import type { History } from './history.js';
import { beginning } from './host.js';
import { SimController } from './sim-controller.js';

/** Real controllers that grant the leases of a history. `now`: true time, ms since the epoch. */
export interface LeaseLeaders {
  /** Another controller of this cluster leads. `restore`: from a backup without the granted leases. */
  change(
    to: { cluster: string; termMs: number; ahead: number; restore: boolean },
    now: number,
  ): Promise<void>;
  hello(serial: number): void;
  lease(now: number): Lease;
}

/** Follows the events of a history, and leaves the leases to real controllers. */
export class LedController extends SimController {
  readonly #leaders: LeaseLeaders;
  #restore = false;

  constructor(history: History, leaders: LeaseLeaders) {
    super(history);
    this.#leaders = leaders;
  }

  async changeLeader(now: number): Promise<void> {
    const { cluster, ahead, terms } = this;
    if (cluster === null) return;
    await this.#leaders.change(
      { cluster, ahead, termMs: terms.termMs, restore: this.#restore },
      beginning + now,
    );
    this.#restore = false;
  }

  override hello(serial: number): void {
    this.#leaders.hello(serial);
  }

  override restore(): void {
    this.#restore = true;
  }

  override lease(now: number): Lease {
    return this.#leaders.lease(beginning + now);
  }
}
