/** A key with its value, and the store revisions at which it was created and last changed. */
export interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
}

/** A condition for a transaction to commit. `modRevision: 0`: the key doesn't exist. */
export interface Compare {
  readonly key: string;
  readonly modRevision: number;
}

export type Write =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'delete'; readonly key: string };

/** All writes of a transaction happen at one store revision, or none does. */
export interface Transaction {
  /** Default: none, commits always. */
  readonly compare?: readonly Compare[];
  readonly writes: readonly Write[];
}

export type TransactionResult =
  | { readonly committed: true; readonly revision: number }
  /**
   * A comparison failed, so nothing was written. `entries`: the compared keys as they are now (undefined:
   * absent).
   */
  | {
      readonly committed: false;
      readonly revision: number;
      readonly entries: ReadonlyMap<string, Entry | undefined>;
    };

export interface ListOptions {
  /** Default 1000, at most 10000. */
  readonly limit?: number;
  /** Only return keys after this one, for paging. */
  readonly after?: string;
  /** Return keys in descending order. Default: false. */
  readonly reverse?: boolean;
}

/** A change returned by `watch`. `entry`: undefined if the key was deleted. */
export interface Change {
  readonly key: string;
  readonly entry: Entry | undefined;
  readonly revision: number;
}

/**
 * The controller's state: keys (paths like `nodes/web1`) with values, and a revision that increases by one
 * with each committed transaction. Its features are those that both LMDB and etcd v3 can provide: revisions,
 * compare-and-set transactions, listing by prefix, watching. All implementations pass the same tests
 * (`contract.test.support.ts`).
 *
 * Keys: 1 to 1000 bytes of UTF-8 without NUL. Values: at most 1 MiB. Others throw `invalid_input`. A full
 * disk throws `resource_exhausted`; the store stays intact and readable. After `close`, all calls throw
 * `failed_precondition`.
 */
export interface Store {
  /** Revision of the latest committed transaction; 0: none yet. */
  revision(): Promise<number>;
  get(key: string): Promise<Entry | undefined>;
  /** Entries whose keys start with `prefix`, in byte order of their keys. */
  list(prefix: string, options?: ListOptions): Promise<readonly Entry[]>;
  /** All entries in the order of their keys, as they were when the first was read. Writes continue meanwhile. */
  snapshot(): AsyncIterable<Entry>;
  /** Durable when it resolves. */
  transact(transaction: Transaction): Promise<TransactionResult>;
  /**
   * Changes under `prefix` that are committed after the call, or after `fromRevision`, in order and without
   * gaps. Ends when `signal` aborts or the store closes.
   *
   * Throws `not_found` if the changes after `fromRevision` aren't available (they are kept only while anyone
   * watches), and `resource_exhausted` if the consumer is more than 10000 changes behind.
   */
  watch(
    prefix: string,
    options: { readonly signal: AbortSignal; readonly fromRevision?: number },
  ): AsyncIterable<Change>;
  close(): Promise<void>;
}
