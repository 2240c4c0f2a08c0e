import type { Entry, Write } from '../store/store.js';
import { maximumOperations } from './client.js';

/** The key of the `Head`. */
export const headKey = 'head';
/** The store's entries are under this prefix. */
export const dataPrefix = 'data/';
/** A commit that needs several requests is first written under this prefix, one key per request. */
export const journalPrefix = 'journal/';

/** Every request that writes compares and replaces the head, so none can be applied twice. */
export interface Head {
  /** The store's revision. It is independent of etcd's. */
  readonly revision: number;
  /** Random. A writer recognizes its own request by it. */
  readonly request: string;
  /** `partial`: the journal doesn't count. `committed`: it overrides the entries. Absent: it is empty. */
  readonly journal?: 'partial' | 'committed';
}

const revisionBytes = 6;
/** By default etcd accepts 1.5 MiB. */
const requestBytes = 1200 * 1024;

/** The write that stores an entry: both revisions, then the value. */
export function putEntry({ key, value, createRevision, modRevision }: Entry): Write {
  const revisions = Buffer.alloc(2 * revisionBytes);
  revisions.writeUIntBE(createRevision, 0, revisionBytes);
  revisions.writeUIntBE(modRevision, revisionBytes, revisionBytes);
  return { type: 'put', key: dataPrefix + key, value: Buffer.concat([revisions, value]) };
}

/** The reverse of `putEntry`. */
export function entryOf({ key, value }: { readonly key: string; readonly value: Uint8Array }): Entry {
  const bytes = Buffer.from(value);
  return {
    key: key.slice(dataPrefix.length),
    value: bytes.subarray(2 * revisionBytes),
    createRevision: bytes.readUIntBE(0, revisionBytes),
    modRevision: bytes.readUIntBE(revisionBytes, revisionBytes),
  };
}

/** Splits writes into parts that etcd accepts in one request. */
export function splitWrites(writes: readonly Write[], operations: number = maximumOperations): Write[][] {
  const parts: Write[][] = [];
  let bytes = 0;
  for (const write of writes) {
    const size =
      lengthsBytes + Buffer.byteLength(write.key) + (write.type === 'put' ? write.value.length : 0);
    const last = parts.at(-1);
    bytes += size;
    if (last !== undefined && last.length < operations && bytes <= requestBytes) last.push(write);
    else {
      parts.push([write]);
      bytes = size;
    }
  }
  return parts;
}

const lengthsBytes = 6;

/** A part of the journal. For each write: the lengths of key and value (-1: delete), then both. */
export function packWrites(writes: readonly Write[]): Buffer {
  return Buffer.concat(
    writes.flatMap((write) => {
      const key = Buffer.from(write.key);
      const lengths = Buffer.alloc(lengthsBytes);
      lengths.writeUInt16BE(key.length);
      lengths.writeInt32BE(write.type === 'put' ? write.value.length : -1, 2);
      return write.type === 'put' ? [lengths, key, write.value] : [lengths, key];
    }),
  );
}

/** The reverse of `packWrites`. */
export function unpackWrites(bytes: Buffer): Write[] {
  const writes: Write[] = [];
  for (let at = 0; at < bytes.length;) {
    const valueAt = at + lengthsBytes + bytes.readUInt16BE(at);
    const length = bytes.readInt32BE(at + 2);
    const key = bytes.toString('utf8', at + lengthsBytes, valueAt);
    at = valueAt + Math.max(0, length);
    writes.push(
      length < 0 ? { type: 'delete', key } : { type: 'put', key, value: bytes.subarray(valueAt, at) },
    );
  }
  return writes;
}
