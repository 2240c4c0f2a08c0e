import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Logger, ShoalError, syncDirectory } from '@shoal/common';
import { type CopyProgress, copyData, type DataSize } from '../../base/store/copy.js';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { formatOf, migrateStore, type Program, thisProgram } from '../migrations/migrate-store.js';
import { readClusterFiles, writeClusterFiles } from './records.js';
import { applyStagedData } from './replace-data.js';
import { keepCopy, storeFileIn, withStore } from './store-copies.js';

/** No controller may use data in etcd that has this mark. */
export interface MoveMark {
  /** `copied`: complete and compared, but its source may still be usable. */
  readonly state: 'copying' | 'copied' | 'moved-out';
  /** The command that set the mark, and where it ran. */
  readonly command: string;
  readonly host: string;
  readonly holder: string;
}

/** Why a store with this mark can't be used. */
export function movedError({ state, command, host }: MoveMark): ShoalError {
  return state === 'moved-out'
    ? new ShoalError('store-moved', `The cluster was moved from etcd to the embedded store on ${host}`, {
        hint: `Use the controller there. If the move was interrupted, run it again there: ${command}`,
      })
    : new ShoalError('store-move-unfinished', "The cluster's data isn't completely copied to etcd", {
        hint: `If the command was interrupted, run it again on ${host}: ${command}`,
      });
}

/** @throws ShoalError `store-moved`, `store-move-unfinished` */
export async function refuseMovedStore(store: Store): Promise<void> {
  const mark = await getJson<MoveMark>(store, keys.move);
  if (mark !== undefined) throw movedError(mark.value);
}

/**
 * Completes an exchange of data before a start on etcd. Needs the data directory's lock.
 * @throws ShoalError `store-not-migrated` if the directory has an embedded store
 */
export async function prepareDirectoryForEtcd(dataDir: string): Promise<void> {
  await applyStagedData(dataDir);
  refuseEmbeddedStore(dataDir);
}

/** @throws ShoalError `store-not-migrated` */
export function refuseEmbeddedStore(dataDir: string): void {
  if (!existsSync(storeFileIn(dataDir))) return;
  throw new ShoalError(
    'store-not-migrated',
    `store.etcd is set, but ${dataDir} has a cluster in its embedded store`,
    {
      hint: 'Move that cluster with "shoal controller migrate --to etcd", join another with "shoal controller add", or finish a move back with "shoal controller migrate --to embedded".',
    },
  );
}

/** Copies a store and the cluster's files from `dataDir` into a directory that `shoal restore` accepts. */
export async function copyToDirectory(
  store: Store,
  dataDir: string,
  directory: string,
  progress?: CopyProgress,
): Promise<DataSize> {
  const size = await withStore(directory, (copy) => copyData(store, copy, progress));
  await syncDirectory(join(directory, 'store'));
  await writeClusterFiles(directory, await readClusterFiles(dataDir));
  return size;
}

/**
 * Makes the data in etcd ready for a new leader. It is copied to the data directory only before its format
 * changes, because leaders of two versions alternate during an upgrade.
 *
 * @throws ShoalError like `refuseMovedStore` and `migrateStore`
 */
export async function prepareSharedStore(
  store: Store,
  dataDir: string,
  logger: Logger,
  now: number,
  program: Program = thisProgram,
): Promise<void> {
  await refuseMovedStore(store);
  await migrateStore(store, program, async ({ version, format }) => {
    if (format === formatOf(program)) return;
    const copy = await keepCopy(dataDir, `${version}-etcd`, now, (to) => copyToDirectory(store, dataDir, to));
    logger.info({ copy, from: version, to: program.version }, 'store copied before this version uses it');
  });
}
