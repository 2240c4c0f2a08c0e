import { setImmediate } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import type { Entry, ListOptions, Store, Transaction, Write } from './store.js';

/** A JSON value in the store, with the store revision for compare-and-set (0: absent). */
export interface Stored<T> {
  readonly value: T;
  readonly modRevision: number;
}

/** A write of a value as JSON. */
export function putJson(key: string, value: unknown): Write {
  return { type: 'put', key, value: Buffer.from(JSON.stringify(value)) };
}

/**
 * Decodes a value written by `putJson`. It isn't validated, because only the controller writes to the store.
 */
export function decodeJson<T>(entry: Entry): T {
  return JSON.parse(Buffer.from(entry.value).toString('utf8')) as T;
}

/** Reads a JSON value; undefined when the key is absent. */
export async function getJson<T>(store: Store, key: string): Promise<Stored<T> | undefined> {
  const entry = await store.get(key);
  return entry === undefined ? undefined : { value: decodeJson<T>(entry), modRevision: entry.modRevision };
}

/**
 * All entries under a prefix, in the order of their keys, a page at a time. `limit`: the size of a page. Other
 * work runs between pages.
 */
export async function* pagesUnder(
  store: Pick<Store, 'list'>,
  prefix: string,
  { limit = 1000, after: start, ...order }: ListOptions = {},
): AsyncGenerator<readonly Entry[]> {
  let after = start;
  for (;;) {
    const page = await store.list(prefix, { ...order, limit, ...(after === undefined ? {} : { after }) });
    yield page;
    after = page.at(-1)?.key;
    if (page.length < limit) return;
    await setImmediate();
  }
}

/** All JSON values under a prefix, in the order of their keys. */
export async function listJson<T>(store: Store, prefix: string): Promise<T[]> {
  const values: T[] = [];
  for await (const page of pagesUnder(store, prefix)) values.push(...page.map(decodeJson<T>));
  return values;
}

const attempts = 20;

/**
 * Changes a JSON value by compare-and-set, and retries if others change it at the same time.
 *
 * @param change gets the current value and returns the new one (undefined: no change); may throw
 * @returns the value afterwards
 * @throws ShoalError `conflict` if others kept changing it
 */
export async function updateJson<T>(
  store: Store,
  key: string,
  change: (present: T | undefined) => T | undefined,
  /** Further writes in the same transaction. */
  alongside: readonly Write[] = [],
): Promise<T | undefined> {
  return commitWithRetry(store, key, async () => {
    const present = await getJson<T>(store, key);
    const next = change(present?.value);
    if (next === undefined) return { result: present?.value };
    const compare = [{ key, modRevision: present?.modRevision ?? 0 }];
    return { result: next, transaction: { compare, writes: [putJson(key, next), ...alongside] } };
  });
}

/**
 * Commits the transaction that `prepare` returns, if any, and prepares it again while a comparison fails.
 *
 * @param what names the subject in the error
 * @throws ShoalError `conflict` if others kept changing it
 */
export async function commitWithRetry<T>(
  store: Store,
  what: string,
  prepare: () => Promise<{ readonly result: T; readonly transaction?: Transaction }>,
): Promise<T> {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const { result, transaction } = await prepare();
    if (transaction === undefined || (await store.transact(transaction)).committed) return result;
  }
  throw new ShoalError('store-write-race', `${what} kept changing while it was being updated`);
}

/** Formats a number so that keys sort by it. */
export function numberKey(value: number): string {
  return value.toString().padStart(12, '0');
}
