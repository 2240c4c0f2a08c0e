import { SerialQueue, ShoalError } from '@shoal/common';
import type { Entry, Store, Transaction, TransactionResult, Write } from '../../base/store/store.js';
import { auditPages, decodeEntry, keyOf, type StoredEntry, sequenceOf, viewOf } from './entries.js';
import {
  type ChainState,
  emptyChain,
  extend,
  type Lane,
  laneOf,
  linkTo,
  Signer,
  withAllLanes,
} from './links.js';

export const auditChainKey = 'audit-chain';
const attempts = 100;
const importedAtOnce = 2000;

/** Writes the chain of audit entries. Several controllers can share it. */
export class Chain {
  readonly store: Store;
  readonly signer: Signer<StoredEntry>;
  readonly #stateSigner: Signer<ChainState>;
  readonly #queue = new SerialQueue();
  /** The newest state that this process has seen. The chain never returns to an earlier one. */
  #seen: ChainState | undefined;

  /** `secret` must not be in the store. */
  constructor(store: Store, secret: Buffer) {
    this.store = store;
    this.signer = new Signer(secret, 'entry');
    this.#stateSigner = new Signer(secret, 'state');
  }

  /** The state after all commits that were requested so far. */
  state(): Promise<ChainState> {
    return this.#queue.run(async () => this.#stateIn(await this.store.get(auditChainKey)));
  }

  /** Resolves when no commit is waiting. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }

  async #stateIn(stored: Entry | undefined): Promise<ChainState> {
    const found = stored === undefined ? undefined : this.#stateSigner.open(stored.value);
    if (found !== undefined && found.sequence >= (this.#seen?.sequence ?? 0))
      this.#seen = withAllLanes(found);
    this.#seen ??= await this.#rebuild(stored !== undefined);
    return this.#seen;
  }

  /** Operations must keep working without a valid state. The new one records the loss. */
  async #rebuild(existed: boolean): Promise<ChainState> {
    const pruned: Partial<Record<Lane, string>> = {};
    const newest = { ...emptyChain.newest };
    let { sequence, latestAt } = emptyChain;
    for await (const page of auditPages(this.store, { after: keyOf(0) })) {
      for (const stored of page) {
        sequence = sequenceOf(stored.key) ?? sequence;
        latestAt = Math.max(latestAt, decodeEntry(stored).at);
        const entry = this.signer.open(stored.value);
        if (entry?.previous === undefined) continue;
        pruned[laneOf(entry)] ??= entry.previous;
        newest[laneOf(entry)] = linkTo(entry);
      }
    }
    if (!existed && sequence === 0) return { ...emptyChain, importing: true };
    const begin = { ...emptyChain.pruned, ...pruned };
    return { sequence, latestAt, pruned: begin, newest, accepted: [], lostAt: sequence };
  }

  /** Commits a transaction together with new entries and a change of the state, or nothing at all. */
  commit(
    { compare = [], writes }: Transaction,
    entries: readonly StoredEntry[],
    change: Partial<ChainState> = {},
  ): Promise<TransactionResult> {
    const key = auditChainKey;
    return this.#queue.run(async () => {
      for (let attempt = 0; attempt < attempts; attempt += 1) {
        const stored = await this.store.get(key);
        const modRevision = stored?.modRevision ?? 0;
        const next = extend({ ...(await this.#stateIn(stored)), ...change }, entries, this.signer);
        const result = await this.store.transact({
          compare: [...compare, { key, modRevision }],
          writes: [
            // An imported entry may have had a key that the chain has reached by now.
            ...writes.filter(
              (write) => entries.length === 0 || (sequenceOf(write.key) ?? Infinity) > next.state.sequence,
            ),
            ...next.writes,
            { type: 'put', key, value: this.#stateSigner.sign(next.state).value },
          ],
        });
        if (result.committed) {
          this.#seen = next.state;
          return result;
        }
        if ((result.entries.get(key)?.modRevision ?? 0) === modRevision)
          return { ...result, entries: new Map([...result.entries].filter(([other]) => other !== key)) };
      }
      throw new ShoalError('store-write-race', 'The audit log kept changing while an entry was being added');
    });
  }

  /** Moves entries into the chain, and marks them as imported. */
  async import(outside: readonly Entry[]): Promise<void> {
    const writes = outside.map(({ key }): Write => ({ type: 'delete', key }));
    const entries = outside.map((stored) => ({ ...viewOf(decodeEntry(stored)), imported: true }));
    await this.commit({ writes }, entries);
  }

  /**
   * Imports the entries from before the chain began, which needs the key. Later entries outside the chain stay there,
   * and the check reports them.
   */
  async importEarlier(): Promise<void> {
    if ((await this.state()).importing !== true) return;
    for await (const page of auditPages(this.store, { limit: importedAtOnce })) {
      const outside = page.filter(({ key }) => key < keyOf(0));
      if (outside.length === 0) break;
      await this.import(outside);
    }
    await this.commit({ writes: [] }, [], { importing: false });
  }
}
