import { keys } from './keys.js';
import type { Store } from './store.js';

/**
 * Whether a value came with a restore, and hasn't been written since. A restore writes its mark last, so this
 * doesn't depend on the clocks of two hosts.
 */
export async function isRestored(store: Store, key: string): Promise<boolean> {
  const [entry, mark] = [await store.get(key), await store.get(keys.restored)];
  return entry !== undefined && mark !== undefined && entry.modRevision <= mark.modRevision;
}
