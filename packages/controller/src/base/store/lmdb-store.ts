import { existsSync } from 'node:fs';
import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { diskSpace, isDiskFull, messageOf, requireSpace, ShoalError } from '@shoal/common';
import { type Database, open, type RootDatabase } from 'lmdb';
import { ChangeLog } from './change-log.js';
import { checkKey, checkListLimit, checkTransaction, closedError } from './checks.js';
import type { Change, Entry, ListOptions, Store, Transaction, TransactionResult, Write } from './store.js';

const revisionKey = Buffer.from('revision');
/** Each value is preceded by the two revisions of its entry, 64 bits each, big-endian. */
const headerBytes = 16;
/** Codes of LMDB and the system for a full disk: MDB_MAP_FULL, ENOSPC, EDQUOT. */
const fullCodes = new Set([-30792, 28, 122]);
/**
 * LMDB reports a write that was cut short by a full disk as EIO. With fewer free bytes than this, the disk
 * was full.
 */
const fullBelowBytes = 8 * 1024 * 1024;
/** Space for the pages that a commit copies, besides its values. */
const spareBytes = 1024 * 1024;

type Bytes = Database<Buffer, Buffer>;

function decode(key: string, stored: Buffer): Entry {
  return {
    key,
    value: Uint8Array.prototype.slice.call(stored, headerBytes),
    createRevision: Number(stored.readBigUInt64BE(0)),
    modRevision: Number(stored.readBigUInt64BE(8)),
  };
}

function encode(value: Uint8Array, createRevision: number, modRevision: number): Buffer {
  const stored = Buffer.allocUnsafe(headerBytes + value.byteLength);
  stored.writeBigUInt64BE(BigInt(createRevision), 0);
  stored.writeBigUInt64BE(BigInt(modRevision), 8);
  stored.set(value, headerBytes);
  return stored;
}

/** The first key after all keys with this prefix, in byte order; undefined: none. */
function prefixEnd(prefix: Buffer): Buffer | undefined {
  for (let length = prefix.length; length > 0; length -= 1) {
    const last = prefix[length - 1] ?? 0xff;
    if (last < 0xff) return Buffer.concat([prefix.subarray(0, length - 1), Buffer.of(last + 1)]);
  }
  return undefined;
}

/**
 * The embedded `Store`: an LMDB environment in one directory, written by one process. Transactions in the
 * same turn of the event loop share a commit and are synced before they resolve. The revision counter is
 * updated in the same LMDB transaction.
 */
export class LmdbStore implements Store {
  readonly #directory: string;
  readonly #root: RootDatabase;
  readonly #data: Bytes;
  readonly #meta: Bytes;
  readonly #log: ChangeLog;
  readonly #cursors = new Set<Iterator<unknown>>();
  #closed = false;

  private constructor(directory: string) {
    this.#directory = directory;
    // Overlapping sync would make commits visible before they are durable. With event turn batching, lmdb
    // creates a promise that can't be caught if a commit fails.
    this.#root = open({
      path: directory,
      noSubdir: false,
      maxDbs: 4,
      overlappingSync: false,
      eventTurnBatching: false,
      noMemInit: false,
    });
    const options = { encoding: 'binary', keyEncoding: 'binary' } as const;
    this.#data = this.#root.openDB({ name: 'data', ...options });
    this.#meta = this.#root.openDB({ name: 'meta', ...options });
    this.#log = new ChangeLog(this.#readRevision());
  }

  /**
   * Opens or creates the store.
   * @throws ShoalError `resource_exhausted` if the disk is full, `internal` if LMDB can't open the files
   */
  static async open(directory: string): Promise<LmdbStore> {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    try {
      if (!existsSync(join(directory, 'data.mdb'))) requireSpace(directory, spareBytes);
      const store = new LmdbStore(directory);
      // The store contains the cluster's keys.
      for (const file of ['data.mdb', 'lock.mdb']) await chmod(join(directory, file), 0o600);
      return store;
    } catch (error) {
      throw await storageError(error, directory);
    }
  }

  #checkOpen(): void {
    if (this.#closed) throw closedError();
  }

  #readRevision(): number {
    const stored = this.#meta.get(revisionKey);
    return stored === undefined ? 0 : Number(stored.readBigUInt64BE(0));
  }

  #read(key: string): Entry | undefined {
    const stored = this.#data.get(Buffer.from(key));
    return stored === undefined ? undefined : decode(key, stored);
  }

  async revision(): Promise<number> {
    this.#checkOpen();
    return this.#readRevision();
  }

  async get(key: string): Promise<Entry | undefined> {
    this.#checkOpen();
    checkKey(key);
    return this.#read(key);
  }

  async list(prefix: string, options?: ListOptions): Promise<readonly Entry[]> {
    this.#checkOpen();
    const limit = checkListLimit(options);
    const first = Buffer.from(prefix);
    const end = prefixEnd(first);
    const after = options?.after === undefined ? undefined : Buffer.from(options.after);
    const reverse = options?.reverse === true;
    const entries: Entry[] = [];
    const from = reverse ? lowest(after, end) : highest(after, first);
    const range = this.#data.getRange({
      reverse,
      ...(from === undefined ? {} : { start: from }),
      ...(reverse ? { end: first, inclusiveEnd: true } : end === undefined ? {} : { end }),
    });
    for (const { key, value } of range) {
      const isBound = (after !== undefined && key.equals(after)) || (end !== undefined && key.equals(end));
      if (isBound) continue;
      entries.push(decode(key.toString(), value));
      if (entries.length === limit) break;
    }
    return entries;
  }

  async *snapshot(): AsyncIterable<Entry> {
    this.#checkOpen();
    // The cursor keeps its read transaction until it ends.
    const cursor = this.#data.getRange({ snapshot: true })[Symbol.iterator]();
    this.#cursors.add(cursor);
    try {
      for (let next = cursor.next(); next.done !== true; next = cursor.next()) {
        yield decode(next.value.key.toString(), next.value.value);
        this.#checkOpen();
      }
    } finally {
      if (this.#cursors.delete(cursor)) cursor.return?.();
    }
  }

  async transact(transaction: Transaction): Promise<TransactionResult> {
    this.#checkOpen();
    checkTransaction(transaction);
    const changes: Change[] = [];
    let result: TransactionResult;
    try {
      this.#requireSpace(transaction);
      result = await this.#data.childTransaction(() => this.#execute(transaction, changes));
    } catch (error) {
      throw await storageError(error, this.#directory);
    }
    if (result.committed && changes.length > 0) this.#log.committed(result.revision, changes);
    return result;
  }

  /** LMDB should never hit a full disk: lmdb formats that error into a buffer that can be too small. */
  #requireSpace({ writes }: Transaction): void {
    const bytes = writes.reduce((sum, write) => sum + (write.type === 'put' ? write.value.byteLength : 0), 0);
    if (writes.length > 0) requireSpace(this.#directory, bytes + spareBytes);
  }

  /** Runs inside an LMDB write transaction, which is rolled back if this throws. */
  #execute(transaction: Transaction, changes: Change[]): TransactionResult {
    const before = this.#readRevision();
    const compare = transaction.compare ?? [];
    if (compare.some(({ key, modRevision }) => (this.#read(key)?.modRevision ?? 0) !== modRevision)) {
      const entries = new Map(compare.map(({ key }) => [key, this.#read(key)]));
      return { committed: false, revision: before, entries };
    }
    if (transaction.writes.length === 0) return { committed: true, revision: before };
    const revision = before + 1;
    for (const write of transaction.writes) changes.push(this.#write(write, revision));
    const stored = Buffer.allocUnsafe(8);
    stored.writeBigUInt64BE(BigInt(revision));
    this.#meta.putSync(revisionKey, stored);
    return { committed: true, revision };
  }

  #write(write: Write, revision: number): Change {
    const { key } = write;
    if (write.type === 'delete') {
      this.#data.removeSync(Buffer.from(key));
      return { key, entry: undefined, revision };
    }
    const keyBytes = Buffer.from(key);
    // Not a copy: it is only valid until the next read.
    const present = this.#data.getBinaryFast(keyBytes);
    const createRevision = present === undefined ? revision : Number(present.readBigUInt64BE(0));
    const stored = encode(write.value, createRevision, revision);
    this.#data.putSync(keyBytes, stored);
    const value = new Uint8Array(stored.buffer, stored.byteOffset + headerBytes, write.value.byteLength);
    return { key, entry: { key, value, createRevision, modRevision: revision }, revision };
  }

  watch(
    prefix: string,
    options: { readonly signal: AbortSignal; readonly fromRevision?: number },
  ): AsyncIterable<Change> {
    this.#checkOpen();
    return this.#log.watch(prefix, options);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#log.close();
    for (const cursor of this.#cursors) cursor.return?.();
    this.#cursors.clear();
    await this.#root.close();
  }
}

function highest(a: Buffer | undefined, b: Buffer): Buffer {
  return a !== undefined && Buffer.compare(a, b) > 0 ? a : b;
}

function lowest(a: Buffer | undefined, b: Buffer | undefined): Buffer | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return Buffer.compare(a, b) < 0 ? a : b;
}

interface LmdbFailure {
  readonly code?: number;
  /** lmdb provides the cause of a failed commit as a rejecting promise. */
  readonly commitError?: Promise<never>;
}

/** Converts an error from LMDB. */
async function storageError(thrown: unknown, directory: string): Promise<ShoalError> {
  if (ShoalError.is(thrown)) return thrown;
  const pending = (thrown as LmdbFailure | null)?.commitError;
  const reason: unknown = pending === undefined ? thrown : await pending.catch((error: unknown) => error);
  const code = (reason as LmdbFailure | null)?.code;
  const message = messageOf(reason);
  const hasNoRoom = (diskSpace(directory)?.freeBytes ?? fullBelowBytes) < fullBelowBytes;
  const full = isDiskFull(reason) || (code !== undefined && (fullCodes.has(code) || hasNoRoom));
  if (full) {
    return new ShoalError(
      'controller-disk-full',
      `No space left for the controller's state in ${directory}`,
      {
        hint: 'Free some space on that disk. No data was lost, and this change was not saved.',
        cause: reason,
      },
    );
  }
  return new ShoalError('internal', `The controller's state in ${directory} can't be written: ${message}`, {
    cause: reason,
  });
}
