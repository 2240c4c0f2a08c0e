import assert from 'node:assert/strict';
import { putJson } from '../store/json.js';
import type { Store, Transaction } from '../store/store.js';
import type { EtcdClient } from './client.js';
import { EtcdStore } from './etcd-store.js';

const key = 'leader';
const anyWrite: Transaction = { writes: [putJson('late', true)] };

/** Leaders that follow each other on a real etcd, each with its own lease and fenced store. */
export class EtcdLeaders {
  readonly #client: EtcdClient;
  #leader: { readonly lease: number; readonly store: Store } | undefined;
  /** Writes of former leaders that etcd has refused. */
  refused = 0;

  constructor(client: EtcdClient) {
    this.#client = client;
  }

  /** Starts over without data and without a leader. */
  async erase(): Promise<this> {
    await this.#leader?.store.close();
    this.#leader = undefined;
    await this.#client.txn({ writes: [{ type: 'delete-prefix', key: '' }] });
    return this;
  }

  /**
   * Ends the leader's lease without its knowledge, and returns the store of the next leader. Before that one
   * writes anything, the former one sends `late`, so that only the fence can stop it.
   * @throws AssertionError unless etcd refuses it
   */
  async next(late: Transaction = anyWrite): Promise<Store> {
    const client = this.#client;
    const former = this.#leader;
    if (former !== undefined) await client.revoke(former.lease);
    const lease = await client.grant(3600);
    await client.txn({
      when: [{ key, createRevision: 0 }],
      writes: [{ type: 'put', key, value: Buffer.of(), lease }],
    });
    const fence = await client.get(key);
    assert(fence?.lease === lease, 'the leader key ends with its lease');
    const store = await EtcdStore.open(client, { fence });
    this.#leader = { lease, store };
    if (former === undefined) return store;
    const revision = await store.revision();
    await assert.rejects(former.store.transact(late), { reason: 'etcd-fenced' });
    assert.equal(await store.revision(), revision, 'a refused write changes nothing');
    this.refused += 1;
    await former.store.close();
    return store;
  }
}
