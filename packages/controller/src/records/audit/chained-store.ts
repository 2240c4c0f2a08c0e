import { ignoreDiskFull, ShoalError } from '@shoal/common';
import type { Store, Write } from '../../base/store/store.js';
import { wrapStore } from '../../base/store/wrap-store.js';
import { Chain } from './chain.js';
import { auditPrefix, type StoredEntry } from './entries.js';

/** A store and the chain of its audit entries. */
export interface ChainedStore {
  /** Adds each `auditWrite` to the chain, in the same transaction. */
  readonly store: Store;
  /** An error if the key is unavailable. Entries are then written outside the chain. */
  readonly chain: Chain | ShoalError;
}

const isEntry = (write: Write): write is Extract<Write, { type: 'put' }> =>
  write.type === 'put' && write.key.startsWith(auditPrefix);

/** Continues or begins the chain in a store. `secret`: the vault's key, or why it can't be read. */
export async function openChainedStore(plain: Store, secret: Buffer | ShoalError): Promise<ChainedStore> {
  if (ShoalError.is(secret)) return { store: plain, chain: secret };
  const chain = new Chain(plain, secret);
  await chain.importEarlier().catch(ignoreDiskFull);
  const store = wrapStore(plain, {
    close: () => chain.idle().then(() => plain.close()),
    transact(transaction) {
      const { writes } = transaction;
      const entries = writes
        .filter(isEntry)
        .map(({ value }) => JSON.parse(Buffer.from(value).toString()) as StoredEntry);
      if (entries.length === 0) return plain.transact(transaction);
      return chain.commit({ ...transaction, writes: writes.filter((write) => !isEntry(write)) }, entries);
    },
  });
  return { store, chain };
}
