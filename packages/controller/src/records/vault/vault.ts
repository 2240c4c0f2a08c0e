import { type KeyObject, randomBytes } from 'node:crypto';
import {
  atRest,
  forNode,
  type Manifest,
  neededSecrets,
  openText,
  type SealedSecret,
  ShoalError,
  sealForKey,
  sealText,
  validateSecretName,
  validateSecretValue,
} from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { StagedChange } from '../../base/store/staged.js';
import type { Store, Write } from '../../base/store/store.js';
import { unknownName } from '../../base/store/unknown-name.js';
import type { SecretVersions } from '../manifests/manifests.js';
import { type AgeKey, deriveAgeKey } from './age-key.js';
import { openSealingKey } from './sealing-key.js';

/** How many secrets a cluster can have. */
const maxSecrets = 1000;

/** A stored value, key `secret-values/<name>/<version>`. */
export interface StoredValue {
  readonly name: string;
  /** Random. */
  readonly version: string;
  readonly createdAt: number;
  readonly createdBy: string;
  /** The value, encrypted for this name and version, as base64. */
  readonly sealed: string;
  /** It came with a revision, so it doesn't wait to be applied, and is undone with that revision. */
  readonly isAttached?: true;
}

/** The secrets of the revision that runs or is being rolled out, then those of the active one. */
export type SecretsInUse = readonly SecretVersions[];

/** The newest version of a secret, key `secrets/<name>`. */
export interface StoredSecret {
  readonly name: string;
  readonly version: string;
}

export interface VaultDeps {
  readonly store: Store;
  readonly dataDir: string;
  readonly now: () => number;
}

/**
 * Stores secrets and their values. Values stay encrypted in memory, and are only decrypted to encrypt them
 * for a node, or for a `Disclosure`.
 */
export class Vault {
  readonly #deps: VaultDeps;
  readonly #key: Buffer | ShoalError;
  readonly #newest = new Map<string, string>();
  readonly #values = new Map<string, StoredValue>();

  private constructor(deps: VaultDeps, key: Buffer | ShoalError) {
    this.#deps = deps;
    this.#key = key;
  }

  static async open(deps: VaultDeps): Promise<Vault> {
    const vault = new Vault(deps, await openSealingKey(deps.dataDir, deps.store));
    await vault.load();
    return vault;
  }

  /** Reads the stored secrets. */
  async load(): Promise<void> {
    for (const value of await listJson<StoredValue>(this.#deps.store, keys.secretValues)) {
      this.#values.set(idOf(value.name, value.version), value);
    }
    for (const { name, version } of await listJson<StoredSecret>(this.#deps.store, keys.secrets)) {
      this.#newest.set(name, version);
    }
  }

  /** Why values can't be read or set; undefined: they can. */
  get problem(): ShoalError | undefined {
    return ShoalError.is(this.#key) ? this.#key : undefined;
  }

  /** By name. */
  names(): readonly string[] {
    return [...this.#newest.keys()].sort();
  }

  /** Version of the newest value; undefined if there is no such secret. */
  newest(name: string): string | undefined {
    return this.#newest.get(name);
  }

  /** Version of the value that the next revision gets: the newest, unless that was undone with its revision. */
  current(name: string, [wanted]: SecretsInUse): string | undefined {
    const newest = this.newest(name);
    const isAttached = this.value(name, newest ?? '')?.isAttached;
    return (isAttached && this.value(name, wanted?.[name] ?? '')?.version) || newest;
  }

  /** The first of these versions that has this value. One that can't be decrypted has none. */
  versionWith(name: string, value: string, versions: readonly (string | undefined)[]): string | undefined {
    return versions.find((version) => {
      const stored = this.#values.get(idOf(name, version ?? ''));
      try {
        return stored !== undefined && this.#open(stored) === value;
      } catch {
        return false;
      }
    });
  }

  /** @throws ShoalError `failed_precondition` without secrets.key */
  async ageKey(): Promise<AgeKey> {
    if (ShoalError.is(this.#key)) throw this.#key;
    return deriveAgeKey(this.#key);
  }

  /** The metadata of a value; undefined if it isn't stored. */
  value(name: string, version: string): Omit<StoredValue, 'sealed'> | undefined {
    return this.#values.get(idOf(name, version));
  }

  /** The size of a value when it is encrypted, in bytes; 0 if it isn't stored. */
  sealedBytes(name: string, version: string): number {
    return Buffer.byteLength(this.#values.get(idOf(name, version))?.sealed ?? '', 'base64');
  }

  /** Whether this is the newest value of a secret; undefined if there is no such secret. */
  holds(name: string, value: string): boolean | undefined {
    const stored = this.#values.get(idOf(name, this.newest(name) ?? ''));
    return stored && this.#open(stored) === value;
  }

  /**
   * A value, by default the newest. It checks no rights and leaves no record, so only `createDisclose` may call it.
   * `unstored`: staged values.
   * @throws ShoalError `not_found`, `failed_precondition`
   */
  reveal(
    name: string,
    version: string | undefined = this.newest(name),
    unstored: readonly StoredValue[] = [],
  ): string {
    const staged = unstored.find((one) => one.name === name && one.version === version);
    if (staged === undefined) this.check(name);
    const stored = staged ?? this.#values.get(idOf(name, version ?? ''));
    return stored === undefined ? '' : this.#open(stored);
  }

  /** Versions of the stored values, oldest first. */
  versions(name: string): readonly string[] {
    const values = [...this.#values.values()].filter((value) => value.name === name);
    return values.sort((a, b) => a.createdAt - b.createdAt).map(({ version }) => version);
  }

  /**
   * Stores a new value. `needed`: older versions that are still in use; others are deleted. `inUse`: see `stage`.
   * @throws ShoalError `invalid_input`, `resource_exhausted`, `failed_precondition`
   */
  async set(
    name: string,
    value: string,
    createdBy: string,
    needed: ReadonlySet<string>,
    inUse: SecretsInUse = [],
  ): Promise<void> {
    const staged = this.stage(new Map([[name, value]]), createdBy, { inUse });
    const dropped = this.versions(name).filter(
      (old) => !needed.has(old) && old !== staged.stored[0]?.version,
    );
    await this.#deps.store.transact({
      writes: [
        ...staged.writes,
        ...dropped.map((old): Write => ({ type: 'delete', key: keys.secretValue(name, old) })),
      ],
    });
    staged.committed();
    for (const old of dropped) this.#values.delete(idOf(name, old));
  }

  /**
   * Prepares new values, by name, for a transaction. With `compare`, it commits only if the new names are unused.
   * A value that is `inUse` gets its version back, so that the services that have it aren't restarted.
   * @throws ShoalError like `set`
   */
  stage(
    values: ReadonlyMap<string, string>,
    createdBy: string,
    { inUse = [], isAttached = false }: { readonly inUse?: SecretsInUse; readonly isAttached?: boolean } = {},
  ): StagedChange & { readonly stored: readonly StoredValue[] } {
    const added = [...values.keys()].filter((name) => !this.#newest.has(name));
    const stored = [...values].map(([name, value]): StoredValue => {
      const version = this.versionWith(
        name,
        value,
        inUse.map((versions) => versions[name]),
      );
      return { ...this.#seal(name, value, createdBy, version), ...(isAttached && { isAttached }) };
    });
    if (added.length > 0 && this.#newest.size + added.length > maxSecrets) {
      throw new ShoalError('secrets-too-many', `A cluster can have at most ${maxSecrets} secrets`, {
        hint: 'Remove one that is no longer used. To list them: shoal secret ls',
      });
    }
    return {
      stored,
      compare: added.map((name) => ({ key: keys.secret(name), modRevision: 0 })),
      writes: stored.flatMap((value) => {
        const { name, version } = value;
        return [
          putJson(keys.secret(name), { name, version }),
          putJson(keys.secretValue(name, version), value),
        ];
      }),
      committed: () => {
        for (const value of stored) {
          this.#newest.set(value.name, value.version);
          this.#values.set(idOf(value.name, value.version), value);
        }
      },
    };
  }

  /** Removes a secret with all its values. @throws ShoalError `not_found` */
  async remove(name: string): Promise<void> {
    this.check(name);
    const versions = this.versions(name);
    await this.#deps.store.transact({
      writes: [
        { type: 'delete', key: keys.secret(name) },
        ...versions.map((version): Write => ({ type: 'delete', key: keys.secretValue(name, version) })),
      ],
    });
    this.#newest.delete(name);
    for (const version of versions) this.#values.delete(idOf(name, version));
  }

  /** @throws ShoalError `not_found` if there is no such secret */
  check(name: string): void {
    if (!this.#newest.has(name)) throw unknownName('secret', name);
  }

  /**
   * The values that a manifest needs, encrypted so that only the node with this public key can read them.
   * Values that no longer exist are left out, and the node reports them as missing. `unstored`: staged values,
   * for a dry run.
   *
   * @throws ShoalError `failed_precondition` if the key is missing, `permission_denied` if the store was
   * altered
   */
  sealFor(
    { clusterId, node, services }: Manifest,
    publicKey: KeyObject,
    unstored: readonly StoredValue[] = [],
  ): SealedSecret[] {
    const sealed = new Map<string, SealedSecret>();
    for (const { name, version } of services.flatMap(neededSecrets)) {
      const id = idOf(name, version);
      const value = this.#values.get(id) ?? unstored.find((one) => idOf(one.name, one.version) === id);
      if (value === undefined || sealed.has(id)) continue;
      const text = this.#open(value);
      sealed.set(id, {
        name,
        version,
        sealed: sealForKey(text, publicKey, forNode(clusterId, node, name, version)),
      });
    }
    return [...sealed.values()];
  }

  #seal(
    name: string,
    value: string,
    createdBy: string,
    version = randomBytes(8).toString('hex'),
  ): StoredValue {
    validateSecretName(name);
    validateSecretValue(name, value);
    if (ShoalError.is(this.#key)) throw this.#key;
    const sealed = sealText(value, this.#key, atRest('controller', name, version)).toString('base64');
    return { name, version, createdAt: this.#deps.now(), createdBy, sealed };
  }

  #open({ name, version, sealed }: StoredValue): string {
    if (ShoalError.is(this.#key)) throw this.#key;
    const context = atRest('controller', name, version);
    return openText(
      Buffer.from(sealed, 'base64'),
      this.#key,
      context,
      `the stored value of secret "${name}"`,
    );
  }
}

function idOf(name: string, version: string): string {
  return `${name}/${version}`;
}
