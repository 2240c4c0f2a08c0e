import { randomBytes } from 'node:crypto';
import { openText, SerialQueue, ShoalError, sealText, secretNamePattern } from '@shoal/common';
import { checkVersionBase } from '../../base/store/changed-meanwhile.js';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { StagedChange } from '../../base/store/staged.js';
import type { Store, Write } from '../../base/store/store.js';
import { unknownName } from '../../base/store/unknown-name.js';
import { detailsOf, hostsOf, parseChain } from './certificate-details.js';
import type {
  ClusterCertificate,
  KeptCertificate,
  NewCertificate,
  NewClusterCertificate,
  OpenedCertificate,
  StoredCertificate,
} from './stored-certificate.js';

/** How many certificates a cluster can have. */
export const maxCertificates = 1000;

export interface CertificateStoreDeps {
  readonly store: Store;
  /** The vault's key, or why it can't be used. */
  readonly sealingKey: Buffer | ShoalError;
  readonly now: () => number;
}

export interface PutOptions {
  /** The version that must be the newest; null: the name must be free. Default: any. */
  readonly expectedVersion?: string | null | undefined;
  /** Further writes in the same transaction. */
  readonly writes?: readonly Write[];
}

/** @throws ShoalError `invalid_input` */
export function validateCertificateName(name: string): void {
  if (new RegExp(secretNamePattern).test(name)) return;
  const message = `${JSON.stringify(name.slice(0, 80))} isn't a valid name for a certificate`;
  throw new ShoalError('certificate-name-invalid', message, {
    problems: [{ path: '/name', message }],
    hint: "Use 1 to 63 characters from a-z, 0-9, '-', '.' and '_', starting with a letter or digit.",
  });
}

/** Stores the newest and the previous version of each certificate. Keys stay encrypted in memory. */
export class CertificateStore {
  readonly #deps: CertificateStoreDeps;
  readonly #newest = new Map<string, StoredCertificate>();
  readonly #listeners = new Set<(name: string) => void>();
  readonly #queue = new SerialQueue();

  private constructor(deps: CertificateStoreDeps) {
    this.#deps = deps;
  }

  static async open(deps: CertificateStoreDeps): Promise<CertificateStore> {
    const certificates = new CertificateStore(deps);
    await certificates.load();
    return certificates;
  }

  /** Reads the stored certificates, and notifies the listeners of those that changed. */
  load(): Promise<void> {
    return this.#queue.run(async () => {
      for (const stored of await listJson<StoredCertificate>(this.#deps.store, keys.certificates)) {
        this.#remember(stored.name, stored);
      }
    });
  }

  /** By name. */
  list(): StoredCertificate[] {
    return [...this.#newest.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  get(name: string): StoredCertificate | undefined {
    return this.#newest.get(name);
  }

  /** @throws ShoalError `not_found` */
  require(name: string): StoredCertificate {
    const stored = this.get(name);
    if (stored !== undefined) return stored;
    throw unknownName('certificate', name);
  }

  /** @throws ShoalError `changed-meanwhile` */
  checkBase({ name, basedOn }: { readonly name: string; readonly basedOn?: string }): void {
    checkVersionBase(`The certificate ${name}`, basedOn, this.get(name)?.version);
  }

  /**
   * Decrypts the newest version. Undefined: there is no such certificate, or each node has its own.
   * @throws ShoalError `failed_precondition` if secrets.key is missing, `permission_denied` if the store was
   * altered
   */
  open(name: string): OpenedCertificate | undefined {
    const stored = this.get(name);
    return stored === undefined || stored.source === 'cluster' ? undefined : this.unseal(stored);
  }

  /** Decrypts a version. Throws like `open`. */
  unseal({ name, version, chain, sealedKey }: KeptCertificate): OpenedCertificate {
    const sealed = Buffer.from(sealedKey, 'base64');
    const what = `the stored key of certificate "${name}"`;
    return { version, chain, key: openText(sealed, this.#sealingKey(), contextOf(name, version), what) };
  }

  /** The version before the newest; undefined if there was none. */
  async previous(name: string): Promise<StoredCertificate | undefined> {
    return (await getJson<StoredCertificate>(this.#deps.store, keys.previousCertificate(name)))?.value;
  }

  /**
   * Stores a new version, and keeps the one that it replaces. Chain and key aren't checked here.
   * @throws ShoalError `conflict` if another version is the newest, `invalid_input`, `resource_exhausted`,
   * `failed_precondition`
   */
  put(added: NewCertificate, { expectedVersion, writes = [] }: PutOptions = {}): Promise<StoredCertificate> {
    const { store } = this.#deps;
    const { name } = added;
    return this.#queue.run(async () => {
      validateCertificateName(name);
      const key = keys.certificate(name);
      const present = await getJson<StoredCertificate>(store, key);
      // A write whose answer was lost may have been committed.
      this.#remember(name, present?.value);
      if (expectedVersion !== undefined && expectedVersion !== (present?.value.version ?? null)) {
        throw changedAtSameTime(name);
      }
      if (present === undefined && this.#newest.size >= maxCertificates) throw tooMany();
      const stored = this.#seal(added);
      const kept = present === undefined ? [] : [putJson(keys.previousCertificate(name), present.value)];
      const { committed } = await store.transact({
        compare: [{ key, modRevision: present?.modRevision ?? 0 }],
        writes: [putJson(key, stored), ...kept, ...writes],
      });
      if (!committed) throw changedAtSameTime(name);
      this.#remember(name, stored);
      return stored;
    });
  }

  /**
   * Prepares certificates with unused names for someone else's transaction.
   * @throws ShoalError `resource_exhausted`
   */
  stage(
    added: readonly NewClusterCertificate[],
  ): StagedChange & { readonly stored: readonly ClusterCertificate[] } {
    if (this.#newest.size + added.length > maxCertificates && added.length > 0) throw tooMany();
    const stored = added.map((one) => this.#fromCluster(one));
    return {
      stored,
      compare: stored.map(({ name }) => ({ key: keys.certificate(name), modRevision: 0 })),
      writes: stored.map((one) => putJson(keys.certificate(one.name), one)),
      committed: () => {
        for (const one of stored) this.#remember(one.name, one);
      },
    };
  }

  /** Removes both versions. @throws ShoalError `not_found` */
  remove(name: string): Promise<void> {
    return this.#queue.run(async () => {
      this.require(name);
      const own = [keys.certificate(name), keys.previousCertificate(name)];
      await this.#deps.store.transact({
        writes: own.map((key) => ({ type: 'delete', key })),
      });
      this.#remember(name, undefined);
    });
  }

  /** Calls the listener after a certificate was added, renewed or removed. Returns how to stop that. */
  onChange(listener: (name: string) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #remember(name: string, stored: StoredCertificate | undefined): void {
    if (this.get(name)?.version === stored?.version) return;
    if (stored === undefined) this.#newest.delete(name);
    else this.#newest.set(name, stored);
    for (const listener of this.#listeners) listener(name);
  }

  #newVersion({
    name,
    by,
  }: NewCertificate): Pick<StoredCertificate, 'name' | 'version' | 'updatedAt' | 'updatedBy'> {
    return { name, version: randomBytes(8).toString('hex'), updatedAt: this.#deps.now(), updatedBy: by };
  }

  #fromCluster(added: NewClusterCertificate): ClusterCertificate {
    return {
      ...this.#newVersion(added),
      source: 'cluster',
      hosts: added.hosts,
      days: added.days,
      ...(added.isLifetimeChosen && { isLifetimeChosen: true }),
      notAfter: null,
    };
  }

  #seal(added: NewCertificate): StoredCertificate {
    if (added.source === 'cluster') return this.#fromCluster(added);
    const common = this.#newVersion(added);
    const { name, version } = common;
    const { source, chain, key } = added;
    const certificates = parseChain(chain);
    const details = certificates.map(detailsOf);
    return {
      ...common,
      source,
      hosts: added.hosts ?? certificates.slice(0, 1).flatMap(hostsOf),
      chain,
      details,
      notBefore: details[0]?.notBefore ?? 0,
      notAfter: details[0]?.notAfter ?? 0,
      sealedKey: sealText(key, this.#sealingKey(), contextOf(name, version)).toString('base64'),
    };
  }

  #sealingKey(): Buffer {
    if (ShoalError.is(this.#deps.sealingKey)) throw this.#deps.sealingKey;
    return this.#deps.sealingKey;
  }
}

function contextOf(name: string, version: string): string[] {
  return ['certificate', name, version];
}

function changedAtSameTime(name: string): ShoalError {
  return new ShoalError('certificate-changed', `Certificate "${name}" was changed at the same time`, {
    hint: `Check it, then retry if needed: shoal certificate show ${name}`,
  });
}

function tooMany(): ShoalError {
  return new ShoalError(
    'certificates-too-many',
    `A cluster can have at most ${maxCertificates} certificates`,
    { hint: 'Remove one that is no longer used. To list them: shoal certificate ls' },
  );
}
