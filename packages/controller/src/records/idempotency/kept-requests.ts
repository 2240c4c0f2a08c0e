import { getOrAdd, SerialQueue } from '@shoal/common';
import { decodeJson, pagesUnder, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';

export const idempotencyPrefix = 'idempotency/';

/** How long a key is kept after its first request, ms. */
const keptMs = 24 * 3_600_000;
/** Deletions in one transaction. */
const batchSize = 100;

/** A request with an idempotency key. Without `answer` and `failure`, it hasn't ended, or its leader stopped. */
export interface KeptRequest {
  /** When it began, ms since the epoch. */
  readonly at: number;
  readonly operation: string;
  /** See `Actor`. */
  readonly accountId?: string | undefined;
  /** HMAC of the operation, its input and the caller's rights. */
  readonly fingerprint: string;
  /** The output, encrypted, as base64. Null: it succeeded, but the output was too large. */
  readonly answer?: string | null;
  /** The reason of an error that may have followed a change. */
  readonly failure?: string;
}

interface Sized {
  readonly request: KeptRequest;
  readonly bytes: number;
}

const callerPrefix = (id: string): string => id.slice(0, id.lastIndexOf('/') + 1);

/**
 * The requests with idempotency keys, by their keys in the store. Only the leader writes them, so its memory
 * decides. That way it still knows an outcome that the store didn't accept.
 */
export class KeptRequests {
  readonly #store: Store;
  readonly #now: () => number;
  /** By their caller's prefix, so that a write doesn't walk the keys of other callers. */
  readonly #callers = new Map<string, Map<string, Sized>>();
  /** Keeps the deletion of an expired key from overtaking its next use. */
  readonly #writes = new SerialQueue();

  constructor(store: Store, now: () => number) {
    this.#store = store;
    this.#now = now;
  }

  async load(): Promise<void> {
    for await (const page of pagesUnder(this.#store, idempotencyPrefix)) {
      for (const entry of page) this.#remember(entry.key, decodeJson(entry));
    }
  }

  /** Undefined: unused or expired. */
  get(id: string): KeptRequest | undefined {
    const kept = this.#find(id);
    return kept && !this.#isExpired(kept) ? kept.request : undefined;
  }

  /** The stored bytes of the unexpired requests of this key's caller. */
  callerBytes(id: string): number {
    let sum = 0;
    for (const kept of this.#callers.get(callerPrefix(id))?.values() ?? [])
      if (!this.#isExpired(kept)) sum += kept.bytes;
    return sum;
  }

  /** In effect at once, and durable when it resolves. */
  async put(id: string, request: KeptRequest): Promise<void> {
    this.#remember(id, request);
    await this.#writes.run(() => this.#store.transact({ writes: [putJson(id, request)] }));
  }

  /** Frees a key at once. If this rejects, `prune` deletes it later. */
  async free(id: string): Promise<void> {
    const kept = this.#find(id);
    if (kept !== undefined) this.#remember(id, { ...kept.request, at: Number.NEGATIVE_INFINITY });
    await this.#deleteExpired([id]);
  }

  /** Deletes what has expired. */
  async prune(): Promise<void> {
    const ids = [...this.#callers.values()].flatMap((own) => [...own.keys()]);
    const expired = ids.filter((id) => this.get(id) === undefined);
    while (expired.length > 0) await this.#deleteExpired(expired.splice(0, batchSize));
  }

  /** Resolves when the writes so far have ended. */
  idle(): Promise<void> {
    return this.#writes.idle();
  }

  #deleteExpired(ids: readonly string[]): Promise<void> {
    const unused = (id: string) => this.get(id) === undefined;
    return this.#writes.run(async () => {
      const gone = ids.filter(unused);
      if (gone.length > 0)
        await this.#store.transact({ writes: gone.map((key) => ({ type: 'delete', key })) });
      for (const id of gone.filter(unused)) this.#forget(id);
    });
  }

  #find(id: string): Sized | undefined {
    return this.#callers.get(callerPrefix(id))?.get(id);
  }

  #remember(id: string, request: KeptRequest): void {
    const own = getOrAdd(this.#callers, callerPrefix(id), () => new Map<string, Sized>());
    own.set(id, { request, bytes: id.length + JSON.stringify(request).length });
  }

  #forget(id: string): void {
    const own = this.#callers.get(callerPrefix(id));
    if (own?.delete(id) && own.size === 0) this.#callers.delete(callerPrefix(id));
  }

  #isExpired({ request }: Sized): boolean {
    return this.#now() >= request.at + keptMs;
  }
}
