import { hkdfSync } from 'node:crypto';
import { openBytes, ShoalError, sealBytes, sealKeyBytes } from '@shoal/common';
import type { Pair } from './wire.js';

/** A key without the cluster's prefix, and its decrypted value. The revisions are etcd's. `lease`: 0 if none. */
export interface KeyValue extends Omit<Pair, 'key'> {
  readonly key: string;
}

/** The keys in etcd from `from` up to, but not including, `to`. */
export interface Span {
  readonly from: Buffer;
  readonly to: Buffer;
}

/** The smallest key that is greater than this one. */
export function keyAfter(key: Buffer): Buffer {
  return Buffer.concat([key, Buffer.of(0)]);
}

/** A cluster's part of etcd: adds the prefix to keys, and encrypts each value for the name of its key. */
export class KeySpace {
  readonly prefix: string;
  readonly #key: Buffer;

  constructor(prefix: string, secretsKey: Uint8Array) {
    this.prefix = prefix;
    this.#key = Buffer.from(hkdfSync('sha256', secretsKey, '', 'shoal etcd values', sealKeyBytes));
  }

  /** The key as etcd has it. */
  full(key: string): Buffer {
    return Buffer.from(this.prefix + key);
  }

  /** All keys that start with a text. */
  under(prefix: string): Span {
    const to = this.full(prefix);
    // UTF-8 has no byte 255, so this can't overflow.
    to.writeUInt8(to.readUInt8(to.length - 1) + 1, to.length - 1);
    return { from: this.full(prefix), to };
  }

  seal(key: string, value: Uint8Array): Buffer {
    return sealBytes(value, this.#key, [key]);
  }

  /** Undefined if this cluster didn't write the value under this key. */
  tryOpen(pair: Pair): KeyValue | undefined {
    const key = pair.key.toString().slice(this.prefix.length);
    const value = openBytes(pair.value, this.#key, [key]);
    return value && { ...pair, key, value };
  }

  /** @throws ShoalError `etcd-value-foreign` */
  open(pair: Pair): KeyValue {
    const opened = this.tryOpen(pair);
    if (opened !== undefined) return opened;
    throw new ShoalError(
      'etcd-value-foreign',
      `The key ${JSON.stringify(pair.key.toString())} in etcd has a value that this cluster didn't write`,
      {
        hint: 'If another program added the key, remove it with etcdctl del. If it was overwritten, restore a backup.',
      },
    );
  }
}
