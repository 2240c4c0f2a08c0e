import { applyTransaction } from './apply-transaction.js';
import { ChangeLog } from './change-log.js';
import { checkKey, checkListLimit, checkTransaction, closedError } from './checks.js';
import type { Change, Entry, ListOptions, Store, Transaction, TransactionResult } from './store.js';

/** Compares keys by their UTF-8 bytes, which differs from comparing strings above U+D800. */
function compareBytes(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}

/** A `Store` in memory, for a node's copy of the state and for tests. */
export class MemoryStore implements Store {
  readonly #entries = new Map<string, Entry>();
  readonly #log = new ChangeLog(0);
  #revision = 0;
  #closed = false;

  #checkOpen(): void {
    if (this.#closed) throw closedError();
  }

  async revision(): Promise<number> {
    this.#checkOpen();
    return this.#revision;
  }

  async get(key: string): Promise<Entry | undefined> {
    this.#checkOpen();
    checkKey(key);
    return this.#entries.get(key);
  }

  async list(prefix: string, options?: ListOptions): Promise<readonly Entry[]> {
    this.#checkOpen();
    const limit = checkListLimit(options);
    const direction = options?.reverse === true ? -1 : 1;
    const after = options?.after;
    return [...this.#entries.values()]
      .filter((entry) => entry.key.startsWith(prefix))
      .filter((entry) => after === undefined || compareBytes(entry.key, after) * direction > 0)
      .sort((a, b) => compareBytes(a.key, b.key) * direction)
      .slice(0, limit);
  }

  async *snapshot(): AsyncIterable<Entry> {
    this.#checkOpen();
    for (const entry of [...this.#entries.values()].sort((a, b) => compareBytes(a.key, b.key))) {
      yield entry;
      this.#checkOpen();
    }
  }

  async transact(transaction: Transaction): Promise<TransactionResult> {
    this.#checkOpen();
    checkTransaction(transaction);
    const { result, changes } = applyTransaction(this.#entries, this.#revision, transaction);
    this.#revision = result.revision;
    if (changes.length > 0) this.#log.committed(result.revision, changes);
    return result;
  }

  watch(
    prefix: string,
    options: { readonly signal: AbortSignal; readonly fromRevision?: number },
  ): AsyncIterable<Change> {
    this.#checkOpen();
    return this.#log.watch(prefix, options);
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#log.close();
  }
}
