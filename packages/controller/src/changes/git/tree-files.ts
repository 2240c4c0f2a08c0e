import { posix } from 'node:path';
import { type FolderEntry, plainText, ShoalError, type SpecFiles } from '@shoal/common';
import { largestBlob, type Repository } from './repository.js';

interface TreeEntry extends FolderEntry {
  /** From the repository's root. */
  readonly path: string;
  readonly id: string;
  /** False if the server's filter left it out. */
  readonly isFetched: boolean;
}

/** By the first digits of a mode. */
const kinds: Readonly<Record<string, FolderEntry['kind']>> = {
  '10': 'file',
  '04': 'folder',
  '12': 'link',
  '16': 'submodule',
};
/** This much is read by one run of git, before it is known which files are needed. */
const readAhead = 4 * 2 ** 20;

function entryOf(line: string): TreeEntry {
  const tab = line.indexOf('\t');
  const [mode = '', , id = '', size] = line.slice(0, tab).split(/ +/);
  const path = line.slice(tab + 1);
  const isFetched = size !== 'BAD';
  const kind = kinds[mode.slice(0, 2)] ?? 'other';
  return {
    path,
    name: posix.basename(path),
    id,
    kind,
    isFetched,
    size: isFetched ? Number(size) || 0 : largestBlob + 1,
  };
}

/**
 * A folder of a commit, without a checkout. What it has read stays in memory.
 * @throws ShoalError `git-folder-invalid`, and like `Repository.read`
 */
export async function treeFiles(
  repository: Pick<Repository, 'read'>,
  { commit, folder }: { readonly commit: string; readonly folder: string },
  signal: AbortSignal,
): Promise<SpecFiles> {
  const args = ['ls-tree', '-r', '-t', '-l', '-z', commit, '--', ...(folder === '' ? [] : [folder])];
  const entries = (await repository.read(args, signal)).toString().split('\0').filter(Boolean).map(entryOf);
  const byPath = new Map(entries.map((entry) => [entry.path, entry]));
  const kind = folder === '' ? 'folder' : byPath.get(folder)?.kind;
  if (kind !== 'folder') {
    const found = kind === undefined ? "doesn't exist" : `is a ${kind}, not a folder`;
    throw new ShoalError('git-folder-invalid', `${folder} ${found}`, {
      hint: "Links and submodules on the way to the spec's folder aren't followed.",
    });
  }
  if (folder === '' && !byPath.has('cluster.yaml')) {
    const meant = entries.find(({ name }) => name === 'cluster.yaml')?.path ?? '';
    throw new ShoalError('git-folder-invalid', "The repository's root has no cluster.yaml", {
      hint: `Name the spec's folder: shoal git follow --folder ${/^\w[\w./-]*$/.test(meant) ? posix.dirname(meant) : 'FOLDER'}`,
    });
  }
  const byParent = new Map(entries.map(({ path }): [string, TreeEntry[]] => [posix.dirname(path), []]));
  for (const entry of entries) byParent.get(posix.dirname(entry.path))?.push(entry);
  const blobs = new Map<string, Buffer>();
  const load = async (wanted: readonly TreeEntry[]): Promise<void> => {
    const input = wanted.map(({ id }) => `${id}\n`).join('');
    const output = await repository.read(['cat-file', '--batch'], signal, input);
    let end = -1;
    for (const { id, size } of wanted) {
      const start = output.indexOf('\n', end + 1) + 1;
      end = start + size;
      blobs.set(id, output.subarray(start, end));
    }
  };
  let left = readAhead;
  const fits = ({ size }: TreeEntry): boolean => {
    left -= size + 100;
    return left >= 0;
  };
  await load(entries.filter((entry) => entry.kind === 'file' && entry.size <= largestBlob && fits(entry)));
  return {
    place: folder,
    list: async (path) => byParent.get(posix.join(folder, path)) ?? [],
    async read(path) {
      const name = posix.join(folder, path);
      const entry = byPath.get(name);
      if (!entry?.isFetched) throw new ShoalError('git-folder-invalid', `${plainText(name)} is too large`);
      if (!blobs.has(entry.id)) await load([entry]);
      return blobs.get(entry.id) ?? Buffer.alloc(0);
    },
  };
}
