import {
  createTokenKey,
  type KeySetContent,
  keySettingsOf,
  openText,
  ShoalError,
  type SigningAlgorithm,
  type Spec,
  sealText,
} from '@shoal/common';
import { getJson, listJson, putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { StagedChange } from '../../base/store/staged.js';
import type { Store } from '../../base/store/store.js';
import type { KeySet, NewKey } from './key-set.js';
import { firstSet } from './machine.js';

export interface KeySetStoreDeps {
  readonly store: Store;
  /** The vault's key, or why it can't be used. */
  readonly sealingKey: Buffer | ShoalError;
  readonly now: () => number;
}

/** Gets a set before and after a change; undefined: there is none. */
type Listener = (before: KeySet | undefined, after: KeySet | undefined) => void;

/** Stores the sets of signing keys. Private keys stay encrypted in memory. Change it in the queue of commits. */
export class KeySetStore {
  readonly #deps: KeySetStoreDeps;
  readonly #sets = new Map<string, KeySet>();
  readonly #listeners = new Set<Listener>();

  private constructor(deps: KeySetStoreDeps) {
    this.#deps = deps;
  }

  static async open(deps: KeySetStoreDeps): Promise<KeySetStore> {
    const sets = new KeySetStore(deps);
    await sets.load();
    return sets;
  }

  /** Reads the stored sets, and notifies the listeners of those that changed. */
  async load(): Promise<void> {
    for (const set of await listJson<KeySet>(this.#deps.store, keys.keySets)) this.#remember(set.name, set);
  }

  /** By name. */
  list(): KeySet[] {
    return [...this.#sets.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  get(name: string): KeySet | undefined {
    return this.#sets.get(name);
  }

  /** @throws ShoalError `not_found` */
  require(name: string): KeySet {
    const set = this.get(name);
    if (set !== undefined) return set;
    throw new ShoalError('signing-key-unknown', `There is no signing key "${name}"`, {
      hint: ({ apply }) =>
        `List them: shoal key ls. To create one, declare it under signingKeys in the spec, and ${apply} that.`,
    });
  }

  /** Creates the sets of a spec that don't exist yet, without storing them. Throws like `createKey`. */
  async stage({ signingKeys = {} }: Pick<Spec, 'signingKeys'>, by: string): Promise<StagedChange> {
    const sets: KeySet[] = [];
    for (const [name, declared] of Object.entries(signingKeys)) {
      if (this.#sets.has(name) || (await this.#read(name)) !== undefined) continue;
      const settings = keySettingsOf(declared);
      sets.push(firstSet(name, settings, await this.createKey(name, settings.algorithm, by)));
    }
    return {
      compare: sets.map(({ name }) => ({ key: keys.keySet(name), modRevision: 0 })),
      writes: sets.map((set) => putJson(keys.keySet(set.name), set)),
      committed: () => {
        for (const set of sets) this.#remember(set.name, set);
      },
    };
  }

  /** Creates a key for a set, without storing it. @throws ShoalError `failed_precondition` without secrets.key */
  async createKey(name: string, algorithm: SigningAlgorithm, by: string): Promise<NewKey> {
    const createdAt = this.#deps.now();
    const { privateKey, ...key } = await createTokenKey(name, algorithm, createdAt);
    const sealedKey = sealText(privateKey, this.#sealingKey(), contextOf(name, key.kid)).toString('base64');
    return { ...key, sealedKey, createdAt, createdBy: by };
  }

  /** Changes a set as it is in the store now. @throws ShoalError `conflict` */
  change(name: string, change: (present: KeySet) => KeySet): Promise<void> {
    return this.#write(name, (present) => present && change(present));
  }

  /** @throws ShoalError `conflict` */
  remove(name: string): Promise<void> {
    return this.#write(name, () => undefined);
  }

  /** What a node gets. @throws ShoalError `failed_precondition`, `permission_denied` if the store was altered */
  contentOf({ name, serial, settings, keys: all }: KeySet, isPublic: boolean): KeySetContent {
    const what = `a stored key of signing key "${name}"`;
    return {
      serial,
      cacheSeconds: settings.cacheMs / 1000,
      tokenSeconds: settings.tokenMs / 1000,
      keys: all.map(({ kid, algorithm, state, certificate, sealedKey }) => ({
        ...{ kid, algorithm, state, certificate },
        privateKey: isPublic
          ? ''
          : openText(Buffer.from(sealedKey, 'base64'), this.#sealingKey(), contextOf(name, kid), what),
      })),
    };
  }

  /** Returns how to stop the calls. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** A write whose answer was lost may have been committed. */
  async #read(name: string): Promise<Stored<KeySet> | undefined> {
    const present = await getJson<KeySet>(this.#deps.store, keys.keySet(name));
    this.#remember(name, present?.value);
    return present;
  }

  async #write(name: string, change: (present: KeySet | undefined) => KeySet | undefined): Promise<void> {
    const { store } = this.#deps;
    const key = keys.keySet(name);
    const present = await this.#read(name);
    const next = change(present?.value);
    if (next === present?.value) return;
    const { committed } = await store.transact({
      compare: [{ key, modRevision: present?.modRevision ?? 0 }],
      writes: [next === undefined ? { type: 'delete', key } : putJson(key, next)],
    });
    if (!committed) {
      throw new ShoalError('signing-key-changed', `Signing key "${name}" was changed at the same time`, {
        hint: `Check it, then retry if needed: shoal key show ${name}`,
      });
    }
    this.#remember(name, next);
  }

  #remember(name: string, set: KeySet | undefined): void {
    const before = this.get(name);
    if (JSON.stringify(before) === JSON.stringify(set)) return;
    if (set === undefined) this.#sets.delete(name);
    else this.#sets.set(name, set);
    for (const listener of this.#listeners) listener(before, set);
  }

  #sealingKey(): Buffer {
    if (ShoalError.is(this.#deps.sealingKey)) throw this.#deps.sealingKey;
    return this.#deps.sealingKey;
  }
}

function contextOf(name: string, kid: string): string[] {
  return ['signing key', name, kid];
}
