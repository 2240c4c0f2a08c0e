import { ShoalError, version } from '@shoal/common';
import { getJson, putJson } from './json.js';
import { keys } from './keys.js';
import { migrateUsers } from './migrate-users.js';
import type { Store, Write } from './store.js';

/** Returns the writes that convert a store to the next format. */
export type Migration = (store: Pick<Store, 'get' | 'list'>) => Promise<readonly Write[]>;

/** A version of the controller. Its first migration converts format 1 to 2, and so on. */
export interface Program {
  readonly version: string;
  readonly migrations: readonly Migration[];
}

/**
 * Add a migration for each change of stored data that the previous release would misread. If nodes keep a copy
 * of that data, also raise `copyFormat` in recovery/checkpoint.ts.
 */
export const thisProgram: Program = { version, migrations: [migrateUsers] };

/** The format that this version reads and writes. */
export const storeFormat: number = thisProgram.migrations.length + 1;

/** The format of a store, and the version of Shoal that opened it last. */
export interface StoreVersion {
  readonly format: number;
  readonly version: string;
}

/** What the store records. Only 0.1.0 wrote stores without this record. */
export async function readStoreVersion(store: Store): Promise<StoreVersion & { readonly recorded: boolean }> {
  const stored = await getJson<StoreVersion>(store, keys.version);
  return { format: 1, version: '0.1.0', ...stored?.value, recorded: stored !== undefined };
}

/** Like `readStoreVersion`. @throws ShoalError `store-format-newer` if the program can't read the store */
export async function checkStoreFormat(
  store: Store,
  program: Program = thisProgram,
): ReturnType<typeof readStoreVersion> {
  const target = program.migrations.length + 1;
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
 * Makes a store ready for a program. Each migration commits together with its format number, so an
 * interrupted run continues at the next start.
 *
 * @param copy called before the first write, if another version wrote the store
 * @throws ShoalError `store-format-newer`
 */
export async function migrateStore(
  store: Store,
  program: Program,
  copy: (found: StoreVersion) => Promise<void>,
): Promise<void> {
  const target = program.migrations.length + 1;
  const record = (format: number) => putJson(keys.version, { format, version: program.version });
  if ((await store.revision()) > 0) {
    const found = await checkStoreFormat(store, program);
    if (found.recorded && found.format === target && found.version === program.version) return;
    await copy(found);
    for (const [index, migration] of program.migrations.slice(found.format - 1).entries()) {
      await store.transact({ writes: [...(await migration(store)), record(found.format + index + 1)] });
    }
  }
  await store.transact({ writes: [record(target)] });
}
