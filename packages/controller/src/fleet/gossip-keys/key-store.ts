import { createGossipKey, gossipKeyFingerprint, ShoalError } from '@shoal/common';
import { getJson, putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { firstRing } from './machine.js';
import type { KeyRing } from './ring.js';

/** The ring and the keys for its fingerprints: 32 bytes each, base64. Secret. */
interface StoredRing {
  readonly ring: KeyRing;
  readonly secrets: Readonly<Record<string, string>>;
}

/** Stores the cluster's gossip keys. Keys that the stored ring doesn't contain are deleted. */
export class KeyStore {
  readonly #store: Store;
  /** New keys from `newKey` that aren't stored yet. */
  readonly #made = new Map<string, Buffer>();
  #stored: Stored<StoredRing>;

  private constructor(store: Store, stored: Stored<StoredRing>) {
    this.#store = store;
    this.#stored = stored;
  }

  /** Reads the stored keys, or creates the cluster's first one. */
  static async open(store: Store, now: number): Promise<KeyStore> {
    const present = await getJson<StoredRing>(store, keys.gossipKeys);
    if (present !== undefined) return new KeyStore(store, present);
    const value = firstKeys(now);
    const compare = [{ key: keys.gossipKeys, modRevision: 0 }];
    const result = await store.transact({ compare, writes: [putJson(keys.gossipKeys, value)] });
    if (result.committed) return new KeyStore(store, { value, modRevision: result.revision });
    // Another controller on the same store was faster.
    return KeyStore.open(store, now);
  }

  get ring(): KeyRing {
    return this.#stored.value.ring;
  }

  /** The keys that members should have, the primary one first. Secret. */
  keys(): readonly Buffer[] {
    return this.ring.keys.map(({ fingerprint }) => this.#key(fingerprint));
  }

  /** Creates a key and returns its fingerprint. It is stored with the next ring if that contains it. */
  newKey(): string {
    const key = createGossipKey();
    const fingerprint = gossipKeyFingerprint(key);
    this.#made.set(fingerprint, key);
    return fingerprint;
  }

  /**
   * Stores a ring, in one transaction with `alongside`.
   *
   * @throws ShoalError `conflict` if another ring was stored in the meantime, which then applies
   */
  async put(ring: KeyRing, alongside: readonly Write[]): Promise<void> {
    const secrets = Object.fromEntries(
      ring.keys.map(({ fingerprint }) => [fingerprint, this.#key(fingerprint).toString('base64')]),
    );
    const value: StoredRing = { ring, secrets };
    const result = await this.#store.transact({
      compare: [{ key: keys.gossipKeys, modRevision: this.#stored.modRevision }],
      writes: [putJson(keys.gossipKeys, value), ...alongside],
    });
    this.#made.clear();
    if (result.committed) {
      this.#stored = { value, modRevision: result.revision };
      return;
    }
    await this.reload();
    throw new ShoalError('gossip-keys-changed', 'The gossip keys were changed at the same time', {
      hint: 'Check them, then try again: shoal gossip-key ls',
    });
  }

  /** Reads the stored keys again. */
  async reload(): Promise<void> {
    this.#stored = (await getJson<StoredRing>(this.#store, keys.gossipKeys)) ?? this.#stored;
  }

  #key(fingerprint: string): Buffer {
    const stored = this.#stored.value.secrets[fingerprint];
    const key = stored === undefined ? this.#made.get(fingerprint) : Buffer.from(stored, 'base64');
    if (key === undefined) throw new ShoalError('internal', `The gossip key ${fingerprint} is not stored`);
    return key;
  }
}

function firstKeys(now: number): StoredRing {
  const key = createGossipKey();
  const fingerprint = gossipKeyFingerprint(key);
  return { ring: firstRing(fingerprint, now), secrets: { [fingerprint]: key.toString('base64') } };
}
