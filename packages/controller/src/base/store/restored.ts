import { keys } from './keys.js';
import type { Store } from './store.js';

/** What the store records about the last restore. Times are in ms since the epoch. */
export interface RestoredMark {
  readonly at: number;
  readonly by: string;
  readonly backupAt: number;
  /** It is in the log and the timeline. */
  readonly reported?: boolean;
}

/**
 * Whether a value came with a restore, and hasn't been written since. A restore writes its mark last, so this
 * doesn't depend on the clocks of two hosts.
 */
export async function isRestored(store: Store, key: string): Promise<boolean> {
  const [entry, mark] = [await store.get(key), await store.get(keys.restored)];
  return entry !== undefined && mark !== undefined && entry.modRevision <= mark.modRevision;
}
