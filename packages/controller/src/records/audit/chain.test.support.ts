import { createLogger, ShoalError } from '@shoal/common';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import { type AuditLog, type AuditRecord, createAuditLog } from './audit.js';
import { AuditKeeper, type AuditKeeperDeps } from './audit-keeper.js';
import type { Chain } from './chain.js';
import { openChainedStore } from './chained-store.js';
import { verifyChain } from './verify.js';

/** An audit log. `plain` is the store as someone without the key can change it. */
export interface TestLog {
  readonly plain: Store;
  readonly store: Store;
  readonly chain: Chain;
  readonly log: AuditLog;
  /** Each problem as `kind from-to`. */
  problems(): Promise<string[]>;
  keeper(more?: Partial<AuditKeeperDeps>): AuditKeeper;
}

/** Opens the log in a store, as a controller does at its start. */
export async function openLog(
  plain: Store = new MemoryStore(),
  key: Buffer = Buffer.alloc(32, 7),
): Promise<TestLog> {
  const { store, chain } = await openChainedStore(plain, key);
  if (ShoalError.is(chain)) throw chain;
  const logger = createLogger({ name: 'test', level: 'silent' });
  const retention = { ageMs: 1e9, bytes: 1e9 };
  return {
    plain,
    store,
    chain,
    log: createAuditLog(store),
    problems: async () =>
      (await verifyChain(chain)).check.problems.map(({ kind, from, to }) => `${kind} ${from}-${to}`),
    keeper: (more) => new AuditKeeper({ store, chain, retention, logger, now: () => 1000, ...more }),
  };
}

/** A successful change by ann. */
export function change(at: number, more: Partial<AuditRecord> = {}): AuditRecord {
  const actor = { name: 'ann', door: 'http', address: '192.0.2.1' } as const;
  return { at, actor, operation: 'secret.set', input: { name: 'key' }, outcome: 'ok', ...more };
}

/** A refused login of an unknown caller. */
export function refusal(at: number, address: string = '192.0.2.9'): AuditRecord {
  const actor = { name: '', door: 'http', address } as const;
  return { at, actor, operation: 'session.login', input: {}, outcome: 'unauthenticated: Wrong password' };
}

/** Makes writes fail. Returns the function that frees the disk. `after`: how many still succeed. */
export function fillDisk(store: Store, after: number = 0): () => void {
  const transact = store.transact.bind(store);
  let left = after;
  store.transact = (transaction) =>
    left-- > 0
      ? transact(transaction)
      : Promise.reject(new ShoalError('controller-disk-full', 'No space left'));
  return () => {
    store.transact = transact;
  };
}
