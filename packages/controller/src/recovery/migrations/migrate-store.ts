import { ShoalError, version } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { chain, type Step } from './chain.js';

/** A version of the controller. */
export interface Program {
  readonly version: string;
  readonly chain: readonly Step[];
}

export const thisProgram: Program = { version, chain };

/** The format that a program reads and writes. */
export const formatOf = (program: Program): number => program.chain.at(-1)?.[0] ?? 1;

/** The format that this version reads and writes. */
export const storeFormat: number = formatOf(thisProgram);

/** The format of a store, and the version of Shoal that opened it last. */
export interface StoreVersion {
  readonly format: number;
  readonly version: string;
  /** Only while the conversion to `format` is unfinished: the format that all data has reached. */
  readonly reached?: number;
}

/** What the store records. Format 1 has no such record. */
export async function readStoreVersion(store: Store): Promise<StoreVersion> {
  return (await getJson<StoreVersion>(store, keys.version))?.value ?? { format: 1, version: '0.1.0' };
}

/** Like `readStoreVersion`. @throws ShoalError `store-format-newer` if the program can't read the store */
export async function checkStoreFormat(store: Store, program: Program = thisProgram): Promise<StoreVersion> {
  const target = formatOf(program);
  const found = await readStoreVersion(store);
  if (found.format > target) {
    throw new ShoalError(
      'store-format-newer',
      `Shoal ${found.version} wrote the controller's data in format ${found.format}, but Shoal ${program.version} only reads formats up to ${target}`,
      {
        hint: `Nothing was changed. Install Shoal ${found.version} again, or restore the copy from before the upgrade, in the data directory: shoal restore copies/NAME`,
      },
    );
  }
  return found;
}

/**
 * Makes a store ready for a program. The new format is recorded before any data changes, so that older versions
 * refuse a store that is half converted. An interrupted run continues at the next start.
 *
 * @param copy called before the first write, if another version wrote the store
 * @throws ShoalError `store-format-newer`
 */
export async function migrateStore(
  store: Store,
  program: Program,
  copy: (found: StoreVersion) => Promise<void>,
): Promise<void> {
  const current = { format: formatOf(program), version: program.version };
  const record = (value: StoreVersion) => store.transact({ writes: [putJson(keys.version, value)] });
  if ((await store.revision()) > 0) {
    const found = await checkStoreFormat(store, program);
    if (found.reached === undefined) {
      if (found.format === current.format && found.version === current.version) return;
      await copy(found);
    }
    let reached = found.reached ?? found.format;
    const pending = program.chain.filter(([format]) => format > reached);
    for (const next of new Set(pending.map(([format]) => format))) {
      await record({ ...current, reached });
      for (const [format, migrate] of pending) if (format === next) await migrate(store);
      reached = next;
    }
  }
  await record(current);
}

/**
 * Converts a node's copy of the state. Those before format 6 don't name theirs.
 * @throws ShoalError `store-format-newer`
 */
export async function migrateCopy(copy: Store, format: number = 2): Promise<void> {
  if (format > storeFormat)
    throw new ShoalError(
      'store-format-newer',
      `The copy has format ${format}, but Shoal ${version} only reads formats up to ${storeFormat}`,
    );
  for (const [next, migrate] of chain) if (next > format) await migrate(copy);
}
