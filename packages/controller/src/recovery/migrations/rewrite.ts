import { isDeepStrictEqual } from 'node:util';
import { decodeJson, pagesUnder, putJson } from '../../base/store/json.js';
import type { Entry, Store } from '../../base/store/store.js';

/** Entries in one transaction. A value has up to 1 MiB, so this also bounds memory. */
const pageSize = 100;

/** A stored type in which older formats can lack the fields `K`. */
export type Lacking<T, K extends keyof T> = Omit<T, K> & Partial<Pick<T, K>>;

/**
 * Converts each JSON value under a prefix, a page at a time. `convert` must not change its argument. Values that
 * stay the same aren't written.
 */
export async function rewrite<Old, New = Old>(
  store: Store,
  prefix: string,
  convert: (value: Old, key: string) => New | Promise<New>,
): Promise<void> {
  for await (const page of pagesUnder(store, prefix, { limit: pageSize })) {
    const writes = [];
    for (const entry of page) {
      const old = readable<Old>(entry);
      const converted = old && (await convert(old, entry.key));
      if (!isDeepStrictEqual(converted, old)) writes.push(putJson(entry.key, converted));
    }
    if (writes.length > 0) await store.transact({ writes });
  }
}

/** A damaged value, such as an altered audit entry, stays as it is. It must not keep the controller from starting. */
function readable<T>(entry: Entry): T | undefined {
  try {
    return decodeJson<T>(entry);
  } catch {
    return undefined;
  }
}
