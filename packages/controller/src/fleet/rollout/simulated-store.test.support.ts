import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store, Transaction } from '../../base/store/store.js';

/** Controllers that lead one after another. */
export interface Leaders {
  /** Returns the store of the next leader. `late`: what the former one was about to write. */
  next(late?: Transaction): Promise<Store>;
}

/** The store of a simulation: that of the current leader, or one in memory. Its calls take no virtual time. */
export class SimulatedStore {
  readonly #leaders: Leaders | undefined;
  readonly #calls = new Set<Promise<unknown>>();
  #hosts = 0;
  current: Store = new MemoryStore();

  constructor(leaders: Leaders | undefined) {
    this.#leaders = leaders;
  }

  /** Where the controller runs. Each leader has a host of its own. */
  get host(): string {
    return `host-${this.#hosts}`;
  }

  /** Opens it for the next process. */
  async open(late?: Transaction): Promise<void> {
    if (this.#leaders === undefined) return;
    this.#hosts += 1;
    this.current = intercept(await this.#leaders.next(late), (_, method) => (...args) => {
      const result = method(...args);
      const call: Promise<unknown> = Promise.allSettled([result]).then(() => this.#calls.delete(call));
      this.#calls.add(call);
      return result;
    });
  }

  /** The current store with another `transact`. */
  withTransact(transact: Store['transact']): Store {
    return intercept(this.current, (name, method) => (name === 'transact' ? transact : method));
  }

  /** Resolves when everything that doesn't need virtual time has happened. */
  settled(): Promise<void> {
    return new Promise((resolve) => {
      setImmediate(() =>
        resolve(this.#calls.size === 0 ? undefined : Promise.all(this.#calls).then(() => this.settled())),
      );
    });
  }
}

type Method = (...args: never[]) => unknown;

function intercept(store: Store, replace: (name: string | symbol, method: Method) => Method): Store {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? replace(name, value.bind(target)) : value;
    },
  });
}
