import { SerialQueue } from '@shoal/common';
import { getJson, listJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { Renewal } from './schedule.js';

/** The stored renewals, with a copy in memory for views. */
export class Renewals {
  readonly #store: Store;
  readonly #byName = new Map<string, Renewal>();
  readonly #queue = new SerialQueue();

  constructor(store: Store) {
    this.#store = store;
  }

  async load(): Promise<void> {
    for (const renewal of await listJson<Renewal>(this.#store, keys.acmeRenewals)) {
      this.#byName.set(renewal.name, renewal);
    }
  }

  list(): Renewal[] {
    return [...this.#byName.values()];
  }

  get(name: string): Renewal | undefined {
    return this.#byName.get(name);
  }

  /** Reads one again, after it was written together with its certificate. */
  reload(name: string): Promise<void> {
    return this.#queue.run(async () => {
      this.#remember(name, (await getJson<Renewal>(this.#store, keys.acmeRenewal(name)))?.value);
    });
  }

  /**
   * Changes a renewal by compare-and-set, unless its certificate was replaced or `change` returns undefined.
   * @returns whether it was changed
   */
  update({ name, issued }: Renewal, change: (present: Renewal) => Renewal | undefined): Promise<boolean> {
    return this.#queue.run(async () => {
      let changed: Renewal | undefined;
      const stored = await updateJson<Renewal>(this.#store, keys.acmeRenewal(name), (present) => {
        changed = present?.issued.serial === issued.serial ? change(present) : undefined;
        return changed;
      });
      this.#remember(name, stored);
      return changed !== undefined;
    });
  }

  /** Removes a renewal, unless it is for a newer certificate by now. */
  remove({ name, issued }: Renewal): Promise<void> {
    return this.#queue.run(async () => {
      const key = keys.acmeRenewal(name);
      const present = await getJson<Renewal>(this.#store, key);
      if (present?.value.issued.serial !== issued.serial) return this.#remember(name, present?.value);
      const compare = [{ key, modRevision: present.modRevision }];
      const { committed } = await this.#store.transact({ compare, writes: [{ type: 'delete', key }] });
      if (committed) this.#remember(name, undefined);
    });
  }

  #remember(name: string, renewal: Renewal | undefined): void {
    if (renewal === undefined) this.#byName.delete(name);
    else this.#byName.set(name, renewal);
  }
}
