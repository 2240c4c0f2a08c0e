import { type ProtectionProviderView, SerialQueue } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import { type Mode, neverAttacked } from './decide.js';
import type { Change } from './provider.js';

export const underAttackKey = 'cluster/under-attack';

/** A change with its provider, which may have left the configuration since. */
export type NamedChange = Change & Pick<ProtectionProviderView, 'name' | 'kind'>;

/** What survives a restart and a change of leader. */
export interface State {
  readonly mode: Mode;
  /** By the providers' ids. */
  readonly changes: Readonly<Record<string, NamedChange>>;
}

/** The state in memory and in the store. */
export class StoredState {
  readonly #store: Store;
  readonly #queue = new SerialQueue();
  #value: State;
  #written: State;

  private constructor(store: Store, value: State) {
    this.#store = store;
    this.#value = value;
    this.#written = value;
  }

  static async open(store: Store): Promise<StoredState> {
    const stored = await getJson<State>(store, underAttackKey);
    return new StoredState(store, stored?.value ?? { mode: neverAttacked, changes: {} });
  }

  get value(): State {
    return this.#value;
  }

  /** Changes the state. If it can't be stored, this rejects and nothing changes. */
  update(change: (state: State) => State): Promise<void> {
    return this.#queue.run(() => this.#write(change(this.#value)));
  }

  /**
   * Changes the state even if this rejects, so that a full disk can't keep the mode on. The next call stores it.
   */
  force(change: (state: State) => State): Promise<void> {
    return this.#queue.run(() => {
      this.#value = change(this.#value);
      return this.#write(this.#value);
    });
  }

  async #write(next: State): Promise<void> {
    if (next !== this.#written) await this.#store.transact({ writes: [putJson(underAttackKey, next)] });
    this.#value = next;
    this.#written = next;
  }
}
