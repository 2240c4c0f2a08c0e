import {
  atRest,
  createRedactor,
  jsonObject,
  type Manifest,
  type ManifestService,
  type NamedValue,
  neededSecrets,
  noRedactor,
  openText,
  type Redactor,
  readIfExists,
  SerialQueue,
  ShoalError,
  sealText,
} from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { writeMirrored } from '../../host/mirrored-file.js';
import { bothRedactors, keyRedactor } from './key-redactor.js';
import { keyedDigest, type NodeKey, openNodeKey } from './node-key.js';
import { withValues } from './with-values.js';

/** A secret's value. Keep it in memory only. */
export interface SecretValue {
  readonly name: string;
  readonly version: string;
  readonly value: string;
}

interface StoredValues {
  readonly format: 1;
  readonly values: readonly { readonly name: string; readonly version: string; readonly sealed: string }[];
}

/** How many unused values are still removed from texts: files may contain them for a while. */
const mostFormer = 200;

/** Context for encrypting parts of the journal and the state. */
const partContext = ['shoal converge state'];

/**
 * The secrets of this node: in plain text in memory, encrypted with a key of this host (`secrets.key`) on
 * disk. Removes all values that this process has seen from texts.
 */
export class SecretStore {
  readonly #keyPath: string;
  readonly #path: string;
  readonly #values = new Map<string, SecretValue>();
  readonly #former = new Map<string, SecretValue>();
  #hidden: readonly NamedValue[] = [];
  #key: NodeKey | undefined;
  #redactor: Redactor = noRedactor;
  #keyRedactor: Redactor = noRedactor;
  #saved = '';
  readonly #saves = new SerialQueue();
  #isLoaded = false;

  /** `dataDir`: the agent's. Nothing is read before `load`. */
  constructor(dataDir: string) {
    this.#keyPath = dataFile(dataDir, 'secretsKey');
    this.#path = dataFile(dataDir, 'secrets');
  }

  /** Removes the values from texts. Get it again for each use, because it changes with the values. */
  get redactor(): Redactor {
    return this.#redactor;
  }

  /**
   * Loads key and values. Throws `failed_precondition` for a damaged key or file, and `permission_denied` if
   * the key can't decrypt the values.
   */
  async load(): Promise<void> {
    if (this.#isLoaded) return;
    await this.loadKey();
    const text = await readIfExists(this.#path);
    this.accept(text === undefined ? [] : this.valuesIn(text));
    this.#saved = [...this.#values.keys()].sort().join();
    this.#isLoaded = true;
  }

  /** The part of `load` that is enough to encrypt and decrypt. */
  async loadKey(): Promise<void> {
    this.#key ??= await openNodeKey(this.#keyPath);
  }

  /** Decrypts the content of the file. Throws like `load`. */
  valuesIn(text: string): SecretValue[] {
    return this.#parse(text).map(({ name, version, sealed }) => {
      const what = `the value of secret "${name}" in ${this.#path}`;
      const context = atRest('agent', name, version);
      return {
        name,
        version,
        value: openText(Buffer.from(sealed, 'base64'), this.#known().sealing, context, what),
      };
    });
  }

  /** Whether it has every value that the manifest needs. */
  covers(manifest: Manifest | null): boolean {
    return neededIds(manifest).every((id) => this.#values.has(id));
  }

  /** Adds values in memory; `save` stores them. */
  accept(values: readonly SecretValue[]): void {
    for (const value of values) this.#values.set(idOf(value.name, value.version), value);
    if (values.length > 0) this.#changed();
  }

  /** Removes these values from texts, without using them for anything else. */
  remember(values: readonly SecretValue[]): void {
    for (const value of values) this.#former.set(idOf(value.name, value.version), value);
    if (values.length > 0) this.#changed();
  }

  /** Removes these values of the agent's own configuration from texts, for as long as it runs. */
  hideAlways(values: readonly NamedValue[]): void {
    this.#hidden = values;
    this.#changed();
  }

  /** Removes these private keys from texts, instead of those from the last call. */
  hideKeys(keys: readonly NamedValue[]): void {
    this.#keyRedactor = keyRedactor(keys);
    this.#changed();
  }

  /** Drops all values that these manifests don't need. Dropped ones are still removed from texts. */
  keepFor(manifests: readonly (Manifest | null | undefined)[]): void {
    const needed = new Set(manifests.flatMap(neededIds));
    for (const [id, value] of this.#values) {
      if (needed.has(id)) continue;
      this.#values.delete(id);
      this.#former.set(id, value);
    }
    for (const id of this.#former.keys()) {
      if (this.#former.size <= mostFormer) break;
      this.#former.delete(id);
    }
    this.#changed();
  }

  /** Saved when it resolves. */
  save(): Promise<void> {
    return this.#saves.run(() => this.#save());
  }

  async #save(): Promise<void> {
    const ids = [...this.#values.keys()].sort().join();
    if (ids === this.#saved) return;
    const { sealing } = this.#known();
    const values = [...this.#values.values()].map(({ name, version, value }) => ({
      name,
      version,
      sealed: sealText(value, sealing, atRest('agent', name, version)).toString('base64'),
    }));
    const stored: StoredValues = { format: 1, values };
    await writeMirrored(this.#path, stored);
    this.#saved = ids;
  }

  /**
   * Inserts the values of secrets into a service, also from `extra`. For memory only. Throws
   * `failed_precondition` if a value is missing.
   */
  fill(service: ManifestService, extra: readonly SecretValue[] = []): ManifestService {
    return withValues(service, (name, version) => {
      const given = extra.find((value) => value.name === name && value.version === version);
      const known = given ?? this.#values.get(idOf(name, version));
      if (known !== undefined) return known.value;
      throw new ShoalError(
        'secret-not-delivered',
        `the controller did not send the value of secret "${name}" (version ${version})`,
        {
          hint: `check that the secret exists (shoal secret ls), and look for errors in the controller's log`,
        },
      );
    });
  }

  /** For memory only. Undefined if this node doesn't have it. */
  reveal(name: string, version: string): string | undefined {
    return this.#values.get(idOf(name, version))?.value;
  }

  /** A digest in hex that reveals nothing about the text without this host's key. */
  digest(text: string): string {
    return keyedDigest(text, this.#known().digests);
  }

  /** Encrypts a part of the stored data. */
  seal(text: string): string {
    return sealText(text, this.#known().sealing, partContext).toString('base64');
  }

  /** Decrypts what `seal` returned. Throws `permission_denied` if another key encrypted it. */
  open(sealed: string, what: string): string {
    return openText(Buffer.from(sealed, 'base64'), this.#known().sealing, partContext, what);
  }

  #known(): NodeKey {
    if (this.#key === undefined) throw new ShoalError('internal', 'secrets are used before they are loaded');
    return this.#key;
  }

  #changed(): void {
    const values = createRedactor([...this.#values.values(), ...this.#former.values(), ...this.#hidden]);
    this.#redactor = bothRedactors(this.#keyRedactor, values);
  }

  #parse(text: string): StoredValues['values'] {
    const stored = jsonObject(text) as StoredValues | undefined;
    if (stored?.format === 1) return stored.values;
    throw new ShoalError('node-secrets-unreadable', `this version of Shoal can't read ${this.#path}`, {
      hint: 'restore it from a backup, or delete it together with state.json; the agent then applies the configuration again',
    });
  }
}

function neededIds(manifest: Manifest | null | undefined): string[] {
  return (manifest?.services ?? []).flatMap(neededSecrets).map(({ name, version }) => idOf(name, version));
}

function idOf(name: string, version: string): string {
  return `${name}/${version}`;
}
