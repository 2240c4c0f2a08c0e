import { access, constants, mkdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { listIfExists, messageOf, ShoalError, writeFileAtomic } from '@shoal/common';
import { settingError } from '../../base/config/setting-error.js';
import type { Destination } from './destination.js';
import { openToRead, whileSpare } from './disk.js';
import { parseBackupName } from './names.js';

/** NFS, CIFS, SMB2, Ceph, FUSE, 9P, Lustre, GFS2 and OCFS2, as statfs(2) reports them. Nodes have them in kit_storage.py. */
const networkTypes = [
  0x6969, 0xff534d42, 0xfe534d42, 0xc36400, 0x65735546, 0x1021997, 0xbd00bd0, 0x1161970, 0x7461636f,
];

const hint = `It must exist and belong to the controller's user. Under systemd, it must be listed in ReadWritePaths= (systemctl edit shoal-controller). Then restart the controller.`;

/** Creates the folder if it can. @throws ShoalError `backup-folder-unusable` unless the controller can write to it */
export async function checkFolder(folder: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await access(folder, constants.W_OK);
  } catch {
    const text = `the controller can't write to ${folder}`;
    throw settingError('backup-folder-unusable', 'backup.folder', text, { hint });
  }
}

/** Removes what a crash left of this cluster's unfinished backups. */
async function removeUnfinished(folder: string, name: string): Promise<void> {
  const prefix = `.${name.slice(0, name.lastIndexOf('-'))}-`;
  for (const file of await listIfExists(folder)) {
    if (file.startsWith(prefix) && file.endsWith('.tmp')) await rm(join(folder, file), { force: true });
  }
}

/** Backups in a folder of the controller's host. */
export function folderDestination(folder: string): Destination {
  const explained = <T>(work: () => Promise<T>): Promise<T> =>
    work().catch((cause: unknown) => {
      if (ShoalError.is(cause)) throw cause;
      throw new ShoalError(
        'backup-folder-unusable',
        `The folder ${folder} can't be used: ${messageOf(cause)}`,
        {
          hint,
          cause,
        },
      );
    });
  return {
    label: folder,
    isLocal: () => explained(async () => !networkTypes.includes((await statfs(folder)).type >>> 0)),
    write: (name, bytes) =>
      explained(async () => {
        await mkdir(folder, { recursive: true, mode: 0o700 });
        await removeUnfinished(folder, name);
        await writeFileAtomic(join(folder, name), whileSpare(folder, bytes, 'store a backup'));
      }),
    async *read(name) {
      yield* (await openToRead(join(folder, name))).createReadStream();
    },
    list: () =>
      explained(async () => {
        const names = (await listIfExists(folder)).filter((name) => parseBackupName(name) !== undefined);
        const found = await Promise.allSettled(
          names.map(async (name) => ({ name, bytes: (await stat(join(folder, name))).size })),
        );
        // An old backup may have been removed meanwhile.
        return found.flatMap((file) => (file.status === 'fulfilled' ? [file.value] : []));
      }),
    remove: (name) => explained(() => rm(join(folder, name), { force: true })),
  };
}
