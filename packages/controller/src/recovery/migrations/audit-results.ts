import type { Store } from '../../base/store/store.js';
import { auditPrefix, resultOf, type StoredEntry } from '../../records/audit/entries.js';
import { type Lacking, rewrite } from './rewrite.js';

/**
 * Format 2 added `result` to audit entries. Older ones have their time as their key, and wait outside the chain
 * until the key that signs them is at hand. Signed entries aren't read.
 */
export async function giveAuditResults(store: Store): Promise<void> {
  for (const firstDigit of '01')
    await rewrite<Lacking<StoredEntry, 'result'>, StoredEntry>(store, auditPrefix + firstDigit, (entry) => ({
      ...entry,
      result: entry.result ?? resultOf(entry.outcome),
    }));
}
