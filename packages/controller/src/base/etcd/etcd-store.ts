import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { SerialQueue, ShoalError } from '@shoal/common';
import { type Applied, applyTransaction } from '../store/apply-transaction.js';
import { ChangeLog } from '../store/change-log.js';
import { checkKey, checkListLimit, checkTransaction, closedError } from '../store/checks.js';
import type {
  Change,
  Entry,
  ListOptions,
  Store,
  Transaction,
  TransactionResult,
  Write,
} from '../store/store.js';
import type { EtcdClient } from './client.js';
import type { CallOptions } from './connection.js';
import { hasReason } from './errors.js';
import { dataPrefix, putEntry } from './layout.js';
import { Reader } from './reader.js';
import { type Fence, Writer } from './writer.js';

/** How a store is bound to a leadership. */
export interface EtcdStoreOptions {
  readonly fence?: Fence;
  /** Called once, with `etcd-fenced` or `etcd-write-unknown`. All later transactions throw. */
  readonly onLost?: (error: ShoalError) => void;
  /** For each request to etcd; see `CallOptions`. */
  readonly timeoutMs?: number;
}

interface Waiting {
  readonly transaction: Transaction;
  resolve(result: TransactionResult): void;
  reject(error: unknown): void;
}

const attempts = 20;
const groupSize = 1000;
const closeWaitMs = 2000;
const snapshotPage = { first: 100, largest: 2000, bytes: 4 * 1024 * 1024 };

/** Repeats a task whose view of the store became outdated. */
async function withFreshView<T>(task: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await task();
    } catch (thrown) {
      const isOutdated = hasReason(thrown, 'etcd-compacted') || hasReason(thrown, 'store-write-race');
      if (!isOutdated || attempt === attempts) throw thrown;
      await pause(Math.random() * 10 * attempt);
    }
  }
}

/**
 * The `Store` in etcd (decision 0037). Transactions that arrive during a commit are committed together next.
 * Watches see only the commits of this object.
 */
export class EtcdStore implements Store {
  readonly #client: EtcdClient;
  readonly #options: EtcdStoreOptions;
  readonly #abort = new AbortController();
  readonly #call: CallOptions;
  readonly #reader: Reader;
  readonly #commits = new SerialQueue();
  readonly #waiting: Waiting[] = [];
  readonly #log = new ChangeLog(0);
  #lost: ShoalError | undefined;
  #committed = 0;
  #closed = false;

  private constructor(client: EtcdClient, options: EtcdStoreOptions) {
    const { signal } = this.#abort;
    setMaxListeners(0, signal);
    this.#client = client;
    this.#options = options;
    this.#call = { signal, ...(options.timeoutMs !== undefined && { timeoutMs: options.timeoutMs }) };
    this.#reader = new Reader(client, { ...this.#call, local: options.fence !== undefined });
  }

  /** Opens the store without writing. Closing it leaves the client open. */
  static async open(client: EtcdClient, options: EtcdStoreOptions = {}): Promise<EtcdStore> {
    const store = new EtcdStore(client, options);
    store.#committed = await store.revision();
    store.#log.skipTo(store.#committed);
    return store;
  }

  async revision(): Promise<number> {
    this.#checkOpen();
    return (await withFreshView(() => this.#reader.view())).head.revision;
  }

  async get(key: string): Promise<Entry | undefined> {
    this.#checkOpen();
    checkKey(key);
    return (await withFreshView(() => this.#reader.entries([key]))).entries.get(key);
  }

  async list(prefix: string, options?: ListOptions): Promise<readonly Entry[]> {
    this.#checkOpen();
    const page = { ...options, limit: checkListLimit(options) };
    return withFreshView(() => this.#reader.list(prefix, page));
  }

  /** @throws ShoalError `etcd-compacted` if etcd drops the snapshot's revision before its end */
  async *snapshot(): AsyncIterable<Entry> {
    this.#checkOpen();
    const view = await this.#reader.view();
    let limit = snapshotPage.first;
    let after: string | undefined;
    for (;;) {
      const page = await this.#reader.list('', { limit, after }, view);
      for (const entry of page) {
        yield entry;
        this.#checkOpen();
      }
      if (page.length < limit) return;
      after = page.at(-1)?.key;
      const bytes = page.reduce((sum, { value }) => sum + value.length, 1);
      limit = Math.min(snapshotPage.largest, Math.ceil((limit * snapshotPage.bytes) / bytes));
    }
  }

  async transact(transaction: Transaction): Promise<TransactionResult> {
    this.#checkOpen();
    checkTransaction(transaction);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ transaction, resolve, reject });
      void this.#commits.run(() => this.#commitGroup(this.#waiting.splice(0, groupSize)));
    });
  }

  watch(prefix: string, options: Parameters<Store['watch']>[1]): AsyncIterable<Change> {
    this.#checkOpen();
    return this.#log.watch(prefix, options);
  }

  /** Waits briefly for commits in progress, then cancels all requests. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.race([this.#commits.idle(), pause(closeWaitMs, undefined, { ref: false })]);
    this.#abort.abort(closedError());
    this.#log.close();
  }

  #checkOpen(): void {
    if (this.#closed) throw closedError();
  }

  async #commitGroup(group: readonly Waiting[]): Promise<void> {
    if (group.length === 0) return;
    try {
      if (this.#lost !== undefined) throw this.#lost;
      const applied = await withFreshView(() => this.#commit(group.map(({ transaction }) => transaction)));
      for (const [index, { result, changes }] of applied.entries()) {
        if (changes.length > 0) this.#log.committed(result.revision, changes);
        group[index]?.resolve(result);
      }
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      if (error.reason === 'etcd-value-foreign' && group.length > 1) {
        // Only the transactions that use that key should fail.
        for (const waiting of group) await this.#commitGroup([waiting]);
        return;
      }
      for (const { reject } of group) reject(error);
      if (this.#lost === undefined && ['etcd-fenced', 'etcd-write-unknown'].includes(error.reason)) {
        this.#lost = error;
        this.#options.onLost?.(error);
      }
    }
  }

  async #commit(transactions: readonly Transaction[]): Promise<Applied[]> {
    const used = transactions.flatMap(({ compare = [], writes }) => [...compare, ...writes]);
    // This read needs a quorum, so most outages fail here, where it is certain that nothing was written.
    const { view, entries } = await new Reader(this.#client, this.#call).entries([
      ...new Set(used.map(({ key }) => key)),
    ]);
    let { revision } = view.head;
    if (this.#options.fence !== undefined && revision < this.#committed) {
      // A snapshot of etcd also brings back the leader's key and lease, so the fence doesn't notice it.
      throw new ShoalError(
        'etcd-fenced',
        "etcd was restored to an earlier state, so the leader's memory is outdated",
        {
          hint: 'Nothing was changed. Try again.',
        },
      );
    }
    this.#log.skipTo(revision);
    // etcd refuses a request that writes a key twice, so only the last write of each key is sent.
    const writes = new Map<string, Write>();
    const all = transactions.map((transaction) => {
      const applied = applyTransaction(entries, revision, transaction);
      revision = applied.result.revision;
      for (const { key, entry } of applied.changes)
        writes.set(key, entry ? putEntry(entry) : { type: 'delete', key: dataPrefix + key });
      return applied;
    });
    if (writes.size > 0)
      await new Writer(this.#client, view, this.#options.fence, this.#call).commit(
        [...writes.values()],
        revision,
      );
    this.#committed = revision;
    this.#reader.saw(revision);
    return all;
  }
}
