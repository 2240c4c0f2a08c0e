import type { Change, Entry, Transaction, TransactionResult } from './store.js';

/** What a transaction returned and changed. */
export interface Applied {
  readonly result: TransactionResult;
  readonly changes: readonly Change[];
}

/** Applies a transaction to entries in memory. `current`: the store's revision before it. */
export function applyTransaction(
  entries: Map<string, Entry | undefined>,
  current: number,
  { compare = [], writes }: Transaction,
): Applied {
  if (compare.some(({ key, modRevision }) => (entries.get(key)?.modRevision ?? 0) !== modRevision)) {
    const compared = new Map(compare.map(({ key }) => [key, entries.get(key)]));
    return { result: { committed: false, revision: current, entries: compared }, changes: [] };
  }
  const revision = writes.length > 0 ? current + 1 : current;
  const changes = writes.map((write): Change => {
    const { key } = write;
    if (write.type === 'delete') {
      entries.delete(key);
      return { key, entry: undefined, revision };
    }
    const createRevision = entries.get(key)?.createRevision ?? revision;
    const entry = { key, value: new Uint8Array(write.value), createRevision, modRevision: revision };
    entries.set(key, entry);
    return { key, entry, revision };
  });
  return { result: { committed: true, revision }, changes };
}
