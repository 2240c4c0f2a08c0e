import type { Stats } from 'node:fs';
import { lstat, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { FolderEntry, SpecFiles } from './spec-files.js';

/** A spec's folder on a disk. Like a commit, it doesn't include `.git`, which can hold credentials. */
export function specDirectory(directory: string): SpecFiles {
  const entry = async (folder: string, name: string): Promise<FolderEntry> => {
    const stats = await lstat(join(directory, folder, name));
    return { name, kind: kindOf(stats), size: stats.size };
  };
  return {
    place: directory,
    async list(folder) {
      const names = (await readdir(join(directory, folder))).filter((name) => name !== '.git');
      return Promise.all(names.map((name) => entry(folder, name)));
    },
    async read(name) {
      const path = join(directory, name);
      return (await lstat(path)).isSymbolicLink() ? readlink(path, 'buffer') : readFile(path);
    },
  };
}

function kindOf(stats: Stats): FolderEntry['kind'] {
  if (stats.isSymbolicLink()) return 'link';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() ? 'file' : 'other';
}
