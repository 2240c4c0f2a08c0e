import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ShoalError, writeFileAtomic } from '@shoal/common';
import { placeFile } from '../../base/roster/roster.js';

/** Puts a file in the place of the store's folder, so that no version of Shoal creates a new cluster there. */
export function writeStorePointer(directory: string): Promise<void> {
  return writeFileAtomic(
    join(directory, 'store'),
    "This cluster's data is in etcd: see store.etcd in controller.yaml.\n",
  );
}

/** @throws ShoalError `store-moved` if the directory belongs to a cluster on etcd */
export function refuseStorePointer(dataDir: string): void {
  const store = statSync(join(dataDir, 'store'), { throwIfNoEntry: false });
  if (!(store?.isFile() ?? existsSync(join(dataDir, placeFile)))) return;
  throw new ShoalError('store-moved', `The cluster of ${dataDir} is in etcd, but store.etcd isn't set`, {
    hint: 'Set it in controller.yaml. To leave etcd, then run "shoal controller migrate --to embedded". If etcd is lost, run "shoal restore".',
  });
}
