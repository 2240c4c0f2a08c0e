import type { KeyObject } from 'node:crypto';
import { randomBytes } from 'node:crypto';
import {
  atRest,
  forNode,
  type Manifest,
  nearest,
  openText,
  type SealedSecret,
  ShoalError,
  sealForKey,
  sealText,
  validateSecretName,
  validateSecretValue,
} from '@shoal/common';
import { listJson, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store, Write } from '../store/store.js';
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
}

/** The newest version of a secret, key `secrets/<name>`. */
export interface StoredSecret {
  readonly name: string;
  readonly version: string;
}

export interface VaultComponents {
  readonly store: Store;
  readonly dataDir: string;
  readonly now: () => number;
}

/**
 * Stores secrets and their values. Values stay encrypted in memory, and are only decrypted to encrypt them
 * for a node.
 */
export class Vault {
  readonly #parts: VaultComponents;
  readonly #key: Buffer | ShoalError;
  readonly #newest = new Map<string, string>();
  readonly #values = new Map<string, StoredValue>();

  private constructor(parts: VaultComponents, key: Buffer | ShoalError) {
    this.#parts = parts;
    this.#key = key;
  }

  static async open(parts: VaultComponents): Promise<Vault> {
    const vault = new Vault(parts, await openSealingKey(parts.dataDir, parts.store));
    await vault.load();
    return vault;
  }

  /** Reads the stored secrets. */
  async load(): Promise<void> {
    for (const value of await listJson<StoredValue>(this.#parts.store, keys.secretValues)) {
      this.#values.set(idOf(value.name, value.version), value);
    }
    for (const { name, version } of await listJson<StoredSecret>(this.#parts.store, keys.secrets)) {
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

  /** The metadata of a value; undefined if it isn't stored. */
  value(name: string, version: string): Omit<StoredValue, 'sealed'> | undefined {
    return this.#values.get(idOf(name, version));
  }

  /** Whether this is the newest value of a secret; undefined if there is no such secret. */
  holds(name: string, value: string): boolean | undefined {
    const stored = this.#values.get(idOf(name, this.newest(name) ?? ''));
    return stored && this.#open(stored) === value;
  }

  /** Versions of the stored values, oldest first. */
  versions(name: string): readonly string[] {
    const values = [...this.#values.values()].filter((value) => value.name === name);
    return values.sort((a, b) => a.createdAt - b.createdAt).map(({ version }) => version);
  }

  /**
   * Stores a new value. `needed`: older versions that are still in use; others are deleted.
   * @throws ShoalError `invalid_input`, `resource_exhausted`, `failed_precondition`
   */
  async set(name: string, value: string, createdBy: string, needed: ReadonlySet<string>): Promise<void> {
    validateSecretName(name);
    validateSecretValue(name, value);
    if (ShoalError.is(this.#key)) throw this.#key;
    if (!this.#newest.has(name) && this.#newest.size >= maxSecrets) {
      throw new ShoalError(
        'secrets-too-many',
        `There are already ${maxSecrets} secrets, which is the limit`,
        {
          hint: 'Remove one that is no longer used. To list them: shoal secret ls',
        },
      );
    }
    const version = randomBytes(8).toString('hex');
    const sealed = sealText(value, this.#key, atRest('controller', name, version)).toString('base64');
    const stored: StoredValue = { name, version, createdAt: this.#parts.now(), createdBy, sealed };
    const dropped = this.versions(name).filter((old) => !needed.has(old));
    await this.#parts.store.transact({
      writes: [
        putJson(keys.secret(name), { name, version }),
        putJson(keys.secretValue(name, version), stored),
        ...dropped.map((old): Write => ({ type: 'delete', key: keys.secretValue(name, old) })),
      ],
    });
    this.#newest.set(name, version);
    this.#values.set(idOf(name, version), stored);
    for (const old of dropped) this.#values.delete(idOf(name, old));
  }

  /** Removes a secret with all its values. @throws ShoalError `not_found` */
  async remove(name: string): Promise<void> {
    this.check(name);
    const versions = this.versions(name);
    await this.#parts.store.transact({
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
    if (this.#newest.has(name)) return;
    const near = nearest(name, this.names());
    const hint = near === undefined ? 'List them: shoal secret ls' : `Did you mean "${near}"?`;
    throw new ShoalError('secret-unknown', `There is no secret "${name}"`, { hint });
  }

  /**
   * The values that a manifest needs, encrypted so that only the node with this public key can read them.
   * Values that no longer exist are left out, and the node reports them as missing.
   *
   * @throws ShoalError `failed_precondition` if the key is missing, `permission_denied` if the store was
   * altered
   */
  sealFor({ clusterId, node, services }: Manifest, publicKey: KeyObject): SealedSecret[] {
    const sealed = new Map<string, SealedSecret>();
    for (const { name, version } of services.flatMap(({ secrets = [] }) => secrets)) {
      const id = idOf(name, version);
      const value = this.#values.get(id);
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
