import type { Store } from './store.js';

/** A store that passes calls to `plain`, except those in `own`. */
export function wrapStore(plain: Store, own: Partial<Store>): Store {
  return {
    revision: () => plain.revision(),
    get: (key) => plain.get(key),
    list: (prefix, options) => plain.list(prefix, options),
    snapshot: () => plain.snapshot(),
    watch: (prefix, options) => plain.watch(prefix, options),
    transact: (transaction) => plain.transact(transaction),
    close: () => plain.close(),
    ...own,
  };
}
