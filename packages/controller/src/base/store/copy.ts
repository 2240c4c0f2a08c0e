import { ShoalError } from '@shoal/common';
import { keys } from './keys.js';
import type { Entry, Store, Write } from './store.js';

/** Reports how many keys a step has handled. */
export type CopyProgress = (step: 'copy' | 'compare', done: number, total: number) => void;

/** The size of a cluster's data. */
export interface DataSize {
  readonly keys: number;
  readonly bytes: number;
}

/** Within etcd's default limits for one transaction. */
const batch = { writes: 100, bytes: 512 * 1024 };

/** The mark of a move describes one store, so it is never copied. */
async function* entriesOf(store: Store): AsyncGenerator<Entry> {
  for await (const entry of store.snapshot()) if (entry.key !== keys.move) yield entry;
}

/** Revisions can't be copied. Only their order relative to the last restore has a meaning: see restored.ts. */
async function* putsOf(store: Store): AsyncGenerator<Write | 'commit'> {
  const mark = await store.get(keys.restored);
  if (mark !== undefined) {
    for await (const { key, value, modRevision } of entriesOf(store))
      if (modRevision <= mark.modRevision && key !== mark.key) yield { type: 'put', key, value };
    yield { type: 'put', key: mark.key, value: mark.value };
    yield 'commit';
  }
  for await (const { key, value, modRevision } of entriesOf(store))
    if (modRevision > (mark?.modRevision ?? 0)) yield { type: 'put', key, value };
}

async function* deletesOf(store: Store): AsyncGenerator<Write> {
  for await (const { key } of entriesOf(store)) yield { type: 'delete', key };
}

async function* inBatches(all: AsyncIterable<Write | 'commit'>): AsyncGenerator<Write[]> {
  const writes: Write[] = [];
  let bytes = 0;
  for await (const write of all) {
    const size = write !== 'commit' && write.type === 'put' ? write.value.byteLength : 0;
    if (write === 'commit' || writes.length === batch.writes || bytes + size > batch.bytes) {
      yield writes.splice(0);
      bytes = 0;
    }
    if (write !== 'commit') writes.push(write);
    bytes += size;
  }
  yield writes;
}

async function sizeOf(store: Store): Promise<DataSize> {
  const size = { keys: 0, bytes: 0 };
  for await (const { key, value } of entriesOf(store)) {
    size.keys += 1;
    size.bytes += Buffer.byteLength(key) + value.byteLength;
  }
  return size;
}

function differs(key: string): ShoalError {
  return new ShoalError('store-copy-differs', `The copy differs from its source at the key ${key}`, {
    hint: "The copy won't be used. Check that nothing else writes to either store, then try again.",
  });
}

async function compare(from: Store, to: Store, counted: (done: number) => void): Promise<void> {
  const copies = entriesOf(to);
  let done = 0;
  try {
    for await (const { key, value } of entriesOf(from)) {
      const copy = await copies.next();
      if (copy.done || copy.value.key !== key || Buffer.compare(copy.value.value, value) !== 0)
        throw differs(key);
      done += 1;
      counted(done);
    }
    const extra = await copies.next();
    if (!extra.done) throw differs(extra.value.key);
  } finally {
    await copies.return(undefined);
  }
}

/**
 * Replaces the data of one store with that of another, then reads both again and compares every key and value.
 * Nothing else may write to either meanwhile.
 *
 * @throws ShoalError `store-copy-differs`
 */
export async function copyData(from: Store, to: Store, progress?: CopyProgress): Promise<DataSize> {
  const size = await sizeOf(from);
  for await (const writes of inBatches(deletesOf(to))) await to.transact({ writes });
  let copied = 0;
  for await (const writes of inBatches(putsOf(from))) {
    if (writes.length === 0) continue;
    await to.transact({ writes });
    copied += writes.length;
    progress?.('copy', copied, size.keys);
  }
  await compare(from, to, (done) => progress?.('compare', done, size.keys));
  return size;
}
