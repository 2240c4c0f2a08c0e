import { randomInt } from 'node:crypto';
import { checkEtcdSettings, type EtcdSettings, prefixOf } from '../config/store-settings.js';
import { type CallOptions, Connection } from './connection.js';
import { readCredentials } from './credentials.js';
import { hasReason } from './errors.js';
import { KeySpace, type KeyValue } from './key-space.js';
import { type RangeResponse, targets } from './wire.js';
import { WriteTimes } from './write-times.js';

/** A key must have this revision of etcd. 0: it must not exist. */
export type Condition =
  | { readonly key: string; readonly createRevision: number }
  | { readonly key: string; readonly modRevision: number };

/** A change of keys. A key with a lease is deleted when the lease ends. */
export type EtcdWrite =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array; readonly lease?: number }
  | { readonly type: 'delete' | 'delete-prefix'; readonly key: string };

/** One transaction of etcd, within its limits. */
export interface Txn {
  readonly when?: readonly Condition[];
  readonly writes: readonly EtcdWrite[];
  /** Keys to read if a condition fails. */
  readonly otherwise?: readonly string[];
}

/** The outcome of the last attempt of a transaction. */
export interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  /** The keys of `otherwise`. */
  readonly found: readonly (KeyValue | undefined)[];
  /** An earlier attempt may have been applied, and may be why a condition failed. */
  readonly resent: boolean;
}

/** A read of one key, or of a span. */
export interface Read {
  readonly from: Buffer;
  readonly to?: Buffer;
  readonly limit?: number;
  readonly keysOnly?: boolean;
}

/** Operations per request. By default etcd allows 128, and some are needed for bookkeeping. */
export const maximumOperations = 120;

/** Keys and leases of one cluster in etcd. Keys are relative to its prefix, and values are encrypted. */
export class EtcdClient {
  readonly connection: Connection;
  readonly keys: KeySpace;
  readonly writeTimes: WriteTimes = new WriteTimes();

  private constructor(connection: Connection, keys: KeySpace) {
    this.connection = connection;
    this.keys = keys;
  }

  /**
   * Reads the files that the settings name. The first call connects.
   * @throws ShoalError `etcd-settings-invalid`
   */
  static async open(settings: EtcdSettings, secretsKey: Uint8Array): Promise<EtcdClient> {
    checkEtcdSettings(settings);
    const connection = new Connection(settings, await readCredentials(settings));
    return new EtcdClient(connection, new KeySpace(prefixOf(settings), secretsKey));
  }

  async get(key: string, options?: CallOptions): Promise<KeyValue | undefined> {
    return this.#first(await this.read({ from: this.keys.full(key) }, 0, options));
  }

  /** This cluster's keys under a prefix, in one request. */
  async list(prefix: string, options?: CallOptions): Promise<KeyValue[]> {
    const { pairs } = await this.read(this.keys.under(prefix), 0, options);
    return pairs.flatMap((pair) => this.keys.tryOpen(pair) ?? []);
  }

  /** Reads without decrypting, at a revision of etcd. 0: the newest. */
  read(read: Read, revision: number, options?: CallOptions): Promise<RangeResponse> {
    return this.connection.call('KV/Range', { ...read, revision, local: options?.local }, options);
  }

  /** Like `read`, for any number of reads at the same revision. */
  async readAll(
    reads: readonly Read[],
    at: number,
    options?: CallOptions,
  ): Promise<{ readonly revision: number; readonly found: RangeResponse[] }> {
    const found: RangeResponse[] = [];
    let revision = at;
    try {
      while (found.length < reads.length) {
        const steps = reads
          .slice(found.length, found.length + maximumOperations)
          .map((read) => ({ read: { ...read, revision, local: options?.local } }));
        const { header, results } = await this.connection.call('KV/Txn', { steps }, options);
        revision ||= header.revision;
        found.push(...results.map((result) => result.found));
      }
    } catch (thrown) {
      if (!hasReason(thrown, 'etcd-full')) throw thrown;
      // Over its quota, etcd 3.4 even refuses transactions that only read.
      for (const read of reads.slice(found.length)) {
        const one = await this.read(read, revision, options);
        revision ||= one.header.revision;
        found.push(one);
      }
    }
    return { revision, found };
  }

  /** It is sent again after a timeout, so it needs a condition if it must not be applied twice. */
  async txn({ when = [], writes, otherwise = [] }: Txn, options?: CallOptions): Promise<TxnResult> {
    const request = {
      when: when.map((condition) => ({
        ...condition,
        key: this.keys.full(condition.key),
        target: 'modRevision' in condition ? targets.modRevision : targets.createRevision,
      })),
      steps: writes.map((write) => this.#step(write)),
      otherwise: otherwise.map((key) => ({ read: { from: this.keys.full(key) } })),
    };
    let resent = false;
    const onDoubt = (): void => {
      resent = true;
      options?.onDoubt?.();
    };
    const start = performance.now();
    const { succeeded, header, results } = await this.connection.call('KV/Txn', request, {
      ...options,
      onDoubt,
    });
    if (writes.length < maximumOperations) this.writeTimes.add(start, performance.now());
    const found = succeeded ? [] : results.map((result) => this.#first(result.found));
    return { succeeded, revision: header.revision, found, resent };
  }

  /** Creates a lease and returns its id. */
  async grant(seconds: number, options?: CallOptions): Promise<number> {
    // etcd's own ids don't fit into a number.
    const lease = randomInt(1, 2 ** 48);
    try {
      await this.connection.call('Lease/LeaseGrant', { seconds, lease }, options);
    } catch (thrown) {
      // An attempt that timed out may have created it.
      if (!hasReason(thrown, 'etcd-refused') || (await this.keepAlive(lease, options)) === 0) throw thrown;
    }
    return lease;
  }

  /** Renews a lease once. Returns the seconds that it now lasts, or 0 if it has ended. */
  async keepAlive(lease: number, options?: CallOptions): Promise<number> {
    return Math.max(0, (await this.connection.call('Lease/LeaseKeepAlive', { lease }, options)).seconds);
  }

  /** Ends a lease, if it still exists. */
  async revoke(lease: number, options?: CallOptions): Promise<void> {
    await this.connection.call('Lease/LeaseRevoke', { lease }, options).catch((thrown) => {
      if (!hasReason(thrown, 'etcd-lease-expired')) throw thrown;
    });
  }

  /** Calls in progress and later ones throw `store-closed`. */
  close(): void {
    this.connection.close();
  }

  #first({ pairs: [pair] }: RangeResponse): KeyValue | undefined {
    return pair && this.keys.open(pair);
  }

  #step(write: EtcdWrite): object {
    const key = this.keys.full(write.key);
    if (write.type === 'put')
      return { put: { key, value: this.keys.seal(write.key, write.value), lease: write.lease } };
    return { remove: write.type === 'delete' ? { from: key } : this.keys.under(write.key) };
  }
}
