import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { type Challenges, isSameCa, type Logger, readIfExists, SerialQueue } from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { writeMirrored } from '../../host/mirrored-file.js';
import type { SecretStore } from '../secrets/secret-store.js';
import {
  type CertificateFile,
  ensureFile,
  type FileName,
  pathOf,
  removeFile,
  removeOthers,
} from './certificate-files.js';
import { privateTextsOf } from './held-key-set.js';
import {
  type CredentialBundle,
  type HeldCertificate,
  heldOf,
  isCertificate,
  isKeySet,
  type NamedVersion,
  slotOf,
  type VersionedCredential,
} from './supply.js';

export interface KeeperOptions {
  /** The agent's data directory. */
  readonly dataDir: string;
  /** Where services read the files. */
  readonly directory: string;
  readonly secrets: Pick<SecretStore, 'seal' | 'open' | 'hideKeys'>;
  readonly logger: Logger;
}

/** Everything that is stored. */
interface Kept {
  /** One for each slot of the last supply. */
  readonly newest: readonly VersionedCredential[];
  /** Earlier ones, which services may still use. */
  readonly older: readonly VersionedCredential[];
  readonly orders: readonly NamedVersion[];
  /** Those for replicated services. Absent: none. */
  readonly ownOrders?: readonly NamedVersion[] | undefined;
  /** Services whose nodes require its peer name. None leaves the list, not even for a restored controller. Absent: none. */
  readonly identified?: readonly string[];
  readonly ca: string;
  readonly crl?: string | undefined;
  readonly challenges?: Challenges | undefined;
}

const nothing: Kept = { newest: [], older: [], orders: [], ca: '' };

/** The certificates and signing keys of this node: in memory, encrypted in the data directory, and as files for services. */
export class CertificateKeeper {
  readonly directory: string;
  readonly #options: KeeperOptions;
  readonly #path: string;
  #kept: Kept = nothing;
  #saved: Kept = nothing;
  #bySlot: ReadonlyMap<string, VersionedCredential> = new Map();
  #byId: ReadonlyMap<string, VersionedCredential> = new Map();
  /** Those of the running dry run. */
  #borrowed: readonly VersionedCredential[] = [];
  /** Whether an earlier agent may have left files that aren't needed. */
  #hasSpare = false;
  readonly #writes = new SerialQueue();

  /** Nothing is read before `load`. */
  constructor(options: KeeperOptions) {
    this.#options = options;
    this.directory = options.directory;
    this.#path = dataFile(options.dataDir, 'certificates');
  }

  /** Call this after loading the secrets. A damaged file is only logged: the controller sends all again. */
  async load(): Promise<void> {
    const { secrets, logger } = this.#options;
    try {
      const sealed = await readIfExists(this.#path);
      if (sealed === undefined) return;
      this.#change(JSON.parse(secrets.open(sealed, this.#path)) as Kept);
      this.#saved = this.#kept;
      this.#hasSpare = true;
    } catch (err) {
      logger.error({ err }, "the stored certificates can't be read; waiting for the controller");
    }
  }

  get orders(): readonly NamedVersion[] {
    return [...this.#kept.orders, ...(this.#kept.ownOrders ?? [])];
  }

  /** The slot from which a service gets a certificate. `used`: what it has in force. */
  slotFor(service: string, name: string, used: VersionedCredential | undefined): string {
    const own = slotOf({ name, service });
    if (this.#kept.ownOrders?.some((order) => slotOf(order) === own)) return own;
    // A controller that has just started can send an incomplete supply. The peers would refuse a shared certificate.
    const keepsOwn = used && slotOf(used) === own && this.newest(name)?.issued;
    return keepsOwn ? own : name;
  }

  /** Whether the nodes of this service require its peer name of each other. */
  requiresIdentity(service: string): boolean {
    return this.#kept.identified?.includes(service) ?? false;
  }

  /** The cluster's CA for services, as PEM; empty: unknown. */
  get ca(): string {
    return this.#kept.ca;
  }

  /** That CA's list of revoked certificates, as PEM; undefined: unknown. */
  get crl(): string | undefined {
    return this.#kept.crl;
  }

  /** Whether the CA in force has the key of this one. */
  hasCa(pem: string): boolean {
    if (pem === this.ca || pem === '' || this.ca === '') return pem === this.ca;
    return isSameCa(new X509Certificate(pem), new X509Certificate(this.ca));
  }

  /** True for a certificate from before this host was removed and enrolled again. */
  isRevoked({ id, issued }: HeldCertificate): boolean {
    if (issued === undefined || this.crl === undefined) return false;
    // Serials are 16 random bytes, so they can be found without parsing the list.
    return Buffer.from(this.crl.replace(/-----.+/g, ''), 'base64').includes(Buffer.from(id, 'hex'));
  }

  /** Undefined: there is nothing to answer. */
  get challenges(): Challenges | undefined {
    const { challenges } = this.#kept;
    return challenges?.hosts.length === 0 ? undefined : challenges;
  }

  /** The newest version of a certificate. See `slotOf`. */
  newest(slot: string): HeldCertificate | undefined {
    const held = this.newestHeld(slot);
    return held !== undefined && isCertificate(held) ? held : undefined;
  }

  /** The newest version of a certificate or of a set of signing keys. */
  newestHeld(slot: string): VersionedCredential | undefined {
    return this.#bySlot.get(slot);
  }

  find(name: string, id: string | undefined): VersionedCredential | undefined {
    return this.#byId.get(`${name}/${id}`);
  }

  /** Replaces the last supply, in memory. Returns whether that changed anything. */
  accept({
    pairs,
    orders,
    ca,
    crl,
    keySets = [],
    identities = [],
    challenges = this.#kept.challenges,
  }: CredentialBundle): boolean {
    const ownOrders = identities.flatMap(({ service, certificates }) =>
      orders.filter(({ name }) => certificates.includes(name)).map((order) => ({ ...order, service })),
    );
    const required = identities.flatMap(({ service, required }) => (required ? service : []));
    const identified = [...new Set([...(this.#kept.identified ?? []), ...required])];
    const newest = [
      ...pairs.map((pair) => this.find(pair.name, pair.version) ?? heldOf(pair)),
      ...[...ownOrders, ...orders].flatMap((order) => this.newest(slotOf(order)) ?? []),
      ...keySets.map((set) => this.find(set.name, set.id) ?? set),
    ];
    const knownCrl = this.crl && (ca === '' || this.hasCa(ca)) ? this.crl : undefined;
    const next = {
      ...this.#with(newest),
      orders,
      ...(identified.length > 0 && { identified }),
      ownOrders: ownOrders.length > 0 ? ownOrders : undefined,
      ca: ca || this.ca,
      crl: crl ?? knownCrl,
      challenges,
    };
    if (JSON.stringify(next) === JSON.stringify(this.#kept)) return false;
    this.#change(next);
    return true;
  }

  /** Adds a certificate that was issued for this node, in memory. */
  add(issued: HeldCertificate): void {
    const others = this.#kept.newest.filter((held) => slotOf(held) !== slotOf(issued));
    this.#change(this.#with([...others, issued]));
  }

  /** Hides the keys of these certificates during a dry run, and deletes the files that it wrote for them. */
  async borrowing<T>(certificates: readonly VersionedCredential[], check: () => Promise<T>): Promise<T> {
    if (certificates.length === 0) return check();
    const fresh = certificates.filter((held) => !existsSync(pathOf(this.directory, held)));
    this.#borrowed = certificates;
    // Stored although unchanged: after a crash, the stored file makes the next agent look for spare files.
    this.#change({ ...this.#kept });
    try {
      return await check();
    } finally {
      this.#borrowed = [];
      for (const held of fresh) {
        await this.#writes.run(async () => {
          if (this.find(held.name, held.id) === undefined) await removeFile(pathOf(this.directory, held));
        });
      }
    }
  }

  /** Saved when it resolves. */
  save(): Promise<void> {
    return this.#writes.run(async () => {
      const kept = this.#kept;
      if (kept === this.#saved) return;
      await writeMirrored(this.#path, kept, (content) => this.#options.secrets.seal(JSON.stringify(content)));
      this.#saved = kept;
    });
  }

  /** Writes those of the files that are missing or were changed. */
  async write(files: readonly CertificateFile[]): Promise<void> {
    // After a restart, the agent must know every certificate that a service uses.
    await this.save();
    for (const file of files) await this.#writes.run(() => ensureFile(file));
  }

  /** Deletes the older certificates that aren't in use, with their files. */
  async keepOnly(used: readonly FileName[]): Promise<void> {
    const older = this.#kept.older.filter((held) =>
      used.some(({ name, id }) => name === held.name && id === held.id),
    );
    if (older.length < this.#kept.older.length) this.#change({ ...this.#kept, older });
    else if (!this.#hasSpare) return;
    this.#hasSpare = false;
    await this.#writes.run(() => removeOthers(this.directory, [...used, ...this.#all(), ...this.#borrowed]));
    await this.save();
  }

  #all(): VersionedCredential[] {
    return [...this.#kept.newest, ...this.#kept.older];
  }

  #with(newest: readonly VersionedCredential[]): Kept {
    return { ...this.#kept, newest, older: this.#all().filter((held) => !newest.includes(held)) };
  }

  #change(kept: Kept): void {
    this.#kept = kept;
    this.#bySlot = new Map(kept.newest.map((held) => [slotOf(held), held]));
    this.#byId = new Map(this.#all().map((held) => [`${held.name}/${held.id}`, held]));
    const all = [...this.#all(), ...this.#borrowed];
    this.#options.secrets.hideKeys(
      all.flatMap((held) =>
        isKeySet(held)
          ? privateTextsOf(held).map((value) => ({ name: `signing key ${held.set}`, value }))
          : [{ name: `key of ${held.name}`, value: held.key }],
      ),
    );
  }
}
