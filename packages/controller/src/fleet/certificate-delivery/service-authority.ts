import {
  CertificateAuthority,
  caExpiry,
  type Logger,
  openBytes,
  SerialQueue,
  ShoalError,
  sealText,
} from '@shoal/common';
import { getJson, putJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { RemovedNode } from '../nodes/service-serials.js';
import { updateCrl } from './crl.js';

/** Key `service-authority`. */
interface StoredAuthority {
  readonly certificatePem: string;
  /** The key as PEM, encrypted with the vault's key, as base64. */
  readonly sealedKey: string;
}

export interface ServiceAuthorityDeps {
  readonly store: Store;
  /** The vault's key, or why it can't be used. */
  readonly sealingKey: Buffer | ShoalError;
  readonly clusterName: string;
  readonly logger: Logger;
  readonly now: () => number;
}

/** What services verify certificates with. */
export interface Trust {
  readonly caPem: string;
  readonly crlPem: string;
  /** The ids of the nodes in the CRL. */
  readonly revoked: readonly string[];
}

const context = ['shoal CA for services'];

/** The cluster's CA for services. It is created at first use, and Shoal's own ports don't trust it. */
export class ServiceAuthority {
  readonly #deps: ServiceAuthorityDeps;
  readonly #queue = new SerialQueue();

  constructor(deps: ServiceAuthorityDeps) {
    this.#deps = deps;
  }

  /**
   * Reads or creates it. The decrypted key shouldn't be kept.
   * @throws ShoalError `failed_precondition` if secrets.key is missing, and errors of the store
   */
  open(): Promise<CertificateAuthority> {
    return this.#queue.run(() => this.#open());
  }

  /** A new CA. It isn't stored, so nobody trusts it. */
  createUnstored(): Promise<CertificateAuthority> {
    const { clusterName, now } = this.#deps;
    return CertificateAuthority.create({ clusterName, now: now(), forServices: true });
  }

  /** Its certificate as PEM. @throws ShoalError `not_found` if it hasn't been used yet */
  certificatePem(): Promise<string> {
    return this.#queue.run(async () => {
      const stored = await getJson<StoredAuthority>(this.#deps.store, keys.serviceAuthority);
      if (stored !== undefined) return stored.value.certificatePem;
      throw new ShoalError('certificate-ca-missing', 'The cluster has no CA for services yet', {
        hint: 'It is created with its first certificate: shoal certificate add NAME --cluster',
      });
    });
  }

  /** When it expires, ms since the epoch; undefined if it hasn't been used yet. */
  async expiresAt(): Promise<number | undefined> {
    const stored = await getJson<StoredAuthority>(this.#deps.store, keys.serviceAuthority);
    return stored && caExpiry(stored.value.certificatePem);
  }

  /** Replaces its certificate with one for ten more years, if it has been used. Throws like `open`. */
  renew(): Promise<void> {
    const { store, now } = this.#deps;
    return this.#queue.run(async () => {
      if ((await this.expiresAt()) === undefined) return;
      const certificatePem = await (await this.#open()).issueRenewal(now());
      await updateJson<StoredAuthority>(
        store,
        keys.serviceAuthority,
        (old) => old && { ...old, certificatePem },
      );
    });
  }

  /**
   * Its certificate and its CRL, which also has the `removed` nodes from now on. The CRL is empty if it can't be
   * stored. Throws like `open`.
   */
  trust(removed: readonly RemovedNode[] = []): Promise<Trust> {
    return this.#queue.run(async () => {
      const authority = await this.#open();
      const crl = await updateCrl(this.#deps, authority, removed).catch((err: unknown) => {
        this.#deps.logger.error({ err }, "the list of revoked certificates can't be updated");
      });
      return { caPem: authority.certificatePem, crlPem: crl?.pem ?? '', revoked: crl?.nodeIds ?? [] };
    });
  }

  /** Resolves when nothing uses the store any more. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }

  async #open(): Promise<CertificateAuthority> {
    const { store, sealingKey, logger } = this.#deps;
    if (ShoalError.is(sealingKey)) throw sealingKey;
    const key = keys.serviceAuthority;
    const stored = await getJson<StoredAuthority>(store, key);
    if (stored !== undefined) {
      const { certificatePem, sealedKey } = stored.value;
      const keyPem = openBytes(Buffer.from(sealedKey, 'base64'), sealingKey, context)?.toString();
      if (keyPem !== undefined) return CertificateAuthority.load({ certificatePem, keyPem });
      // A cluster without secrets and certificates gets a new secrets.key if it has lost its own.
      logger.warn('the CA for services was encrypted with another secrets.key, so it is replaced');
    }
    const created = await this.createUnstored();
    const sealedKey = sealText(created.keyPem, sealingKey, context).toString('base64');
    const { committed } = await store.transact({
      compare: [{ key, modRevision: stored?.modRevision ?? 0 }],
      writes: [putJson(key, { certificatePem: created.certificatePem, sealedKey })],
    });
    if (!committed) return this.#open();
    logger.info({ fingerprint: created.fingerprint }, 'CA for services created');
    return created;
  }
}
