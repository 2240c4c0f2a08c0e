import { readFile } from 'node:fs/promises';
import { type Lease, type Logger, SerialQueue, ShoalError, type SignedDocument__Output } from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { writeMirrored } from '../../host/mirrored-file.js';
import type { LedgerEntries } from './lease-ledger.js';
import type { LeaseTerm } from './lease-term.js';
import { type LeaseTrust, verifyLease } from './verify-lease.js';

/** Contents of `lease.json`. The lease is stored with its signature and verified again when it is read. */
interface Stored {
  readonly format: 2;
  /** Base64; null: none. */
  readonly document: { readonly payload: string; readonly signature: string } | null;
  readonly term: Omit<LeaseTerm, 'lease'> | null;
  readonly serials: { readonly clusterId: string; readonly last: number };
  readonly clock: LedgerEntries['clock'];
}

interface KeptLease {
  readonly entries: LedgerEntries;
  readonly document: SignedDocument__Output | undefined;
}

/** Stores the ledger's entries in the data directory, safe against crashes. */
export class LeaseFile {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #writing = new SerialQueue();

  constructor(dataDir: string, logger: Logger) {
    this.#path = dataFile(dataDir, 'lease');
    this.#logger = logger;
  }

  /**
   * Reads the stored entries, with the lease if it is valid for `trust` (undefined: no lease is). An unusable
   * file is logged and ignored.
   */
  async read(trust: LeaseTrust | undefined): Promise<KeptLease | undefined> {
    const text = await readFile(this.#path, 'utf8').catch(() => undefined);
    if (text === undefined) return undefined;
    try {
      const stored = JSON.parse(text) as Stored;
      if (stored.format !== 2)
        throw new ShoalError('lease-file-outdated', 'an earlier version of Shoal wrote it');
      return this.#entries(stored, trust);
    } catch (thrown) {
      this.#refused(thrown);
      return undefined;
    }
  }

  /**
   * Saves the entries after writes in progress. If that fails, it is logged, and the state in memory stays
   * valid.
   */
  async write(entries: LedgerEntries, document: SignedDocument__Output | undefined): Promise<void> {
    const { held, clusterId, serial, clock } = entries;
    const stored: Stored = {
      format: 2,
      document:
        document === undefined || held === null
          ? null
          : { payload: base64(document.payload), signature: base64(document.signature) },
      term: held === null ? null : termOf(held),
      serials: { clusterId, last: serial },
      clock,
    };
    await this.#writing.run(() => this.#put(stored));
  }

  #entries({ document, term, serials, clock }: Stored, trust: LeaseTrust | undefined): KeptLease {
    const entries = { held: null, clusterId: serials.clusterId, serial: serials.last, clock };
    const nothing = { entries, document: undefined };
    if (trust === undefined || document === null || term === null) return nothing;
    try {
      const signed = {
        payload: Buffer.from(document.payload, 'base64'),
        signature: Buffer.from(document.signature, 'base64'),
      };
      const lease = verifyLease(signed, trust);
      if (!isTermOf(lease, term))
        throw new ShoalError('lease-term-mismatch', "its term doesn't match the lease");
      return { entries: { ...entries, held: { lease, ...term } }, document: signed };
    } catch (thrown) {
      this.#refused(thrown);
      return nothing;
    }
  }

  #refused(thrown: unknown): void {
    this.#logger.warn({ reason: ShoalError.from(thrown).message }, 'the stored lease cannot be used');
  }

  async #put(stored: Stored): Promise<void> {
    await writeMirrored(this.#path, stored).catch((error: unknown) => {
      this.#logger.warn({ reason: ShoalError.from(error).message }, 'saving the lease failed');
    });
  }
}

function termOf({ startsAt, endsAt, aheadMs }: LeaseTerm): NonNullable<Stored['term']> {
  return { startsAt, endsAt, aheadMs };
}

function isTermOf(lease: Lease, { startsAt, endsAt, aheadMs = 0 }: NonNullable<Stored['term']>): boolean {
  if (!Number.isFinite(aheadMs) || aheadMs < 0) return false;
  return Number.isFinite(startsAt) && endsAt - startsAt <= lease.expiresAt - lease.issuedAt;
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
