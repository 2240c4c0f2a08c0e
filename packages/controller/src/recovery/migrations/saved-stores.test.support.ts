import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import t from 'tap';
import { copyData } from '../../base/store/copy.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import { wrapStore } from '../../base/store/wrap-store.js';
import { withStore } from '../backup/store-copies.js';
import { migrateStore, type Program, thisProgram } from './migrate-store.js';

/** What the releases have stored. */
export const released: string = join(import.meta.dirname, '../../../../../test/integration/released');
const root = t.testdir();
/** It recorded format 2. */
export const lastRelease: Program = { version: '0.4.0', chain: thisProgram.chain.slice(0, 1) };

/** Converts a store without a copy. */
export const migrate = (store: Store, program: Program = thisProgram): Promise<void> =>
  migrateStore(store, program, async () => undefined);

/** The directory with an archive's files. */
export async function unpacked(archive: string): Promise<string> {
  const directory = join(root, archive.replace('/', '-'));
  if (!existsSync(directory))
    await promisify(execFile)('tar', ['-xzf', join(released, archive), `--one-top-level=${directory}`]);
  return directory;
}

/** The store in an archive. */
export async function saved(archive: string): Promise<Store> {
  const store = new MemoryStore();
  await withStore(join(await unpacked(archive), 'controller'), (from) => copyData(from, store));
  return store;
}

/** A store whose process ends before the transaction with this number, from 0. */
export function crashingAt(store: Store, transaction: number): Store {
  let left = transaction;
  return wrapStore(store, {
    transact: (next) => (left-- > 0 ? store.transact(next) : Promise.reject(new Error('crash'))),
  });
}
