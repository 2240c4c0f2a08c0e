import { rm } from 'node:fs/promises';
import { deleteCopies } from '../adopt/keep-original.js';
import type { HostAccess } from '../context/host-access.js';
import { statOf } from '../files/disk.js';
import type { ServiceInForce } from '../model/state.js';
import { secretPaths } from './written-files.js';

/**
 * Deletes the files with secrets that Shoal wrote for services that are no longer in force, and their copies. Files that
 * another service uses stay. Call this between revisions, because a rollback needs the files. Safe to repeat.
 * `services`: those that count as in force.
 */
export async function deleteSecretFiles(
  { state, paths }: Pick<HostAccess, 'state' | 'paths'>,
  services: readonly ServiceInForce[] = state.current.services,
): Promise<void> {
  const { written: before = {} } = state.current;
  const isUsed = (path: string) => services.some(({ name, files }) => before[name]?.[path] ?? files[path]);
  for (const [service, files] of Object.entries(before)) {
    const secret = secretPaths(before, service);
    if (secret.length === 0 || services.some(({ name }) => name === service)) continue;
    for (const path of secret) {
      if (!isUsed(path) && (await statOf(path))?.isFile()) await rm(path, { force: true });
      await deleteCopies(path, paths.service(service));
    }
    const others = Object.fromEntries(Object.entries(files).filter(([, file]) => file.secret !== true));
    await state.update(({ written }) => ({ written: { ...written, [service]: others } }));
  }
}
