import { readFile, stat } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { TarDamage, type TarEntry, tarEntries } from '../../base/files/tar-entries.js';
import {
  type BlueprintFiles,
  blueprintFile,
  blueprintFilesOf,
  blueprintText,
  isBlueprintPath,
  templatesFolder,
  tooLarge,
} from './blueprint-files.js';

/** Size limits of an archive, in bytes: packed, and unpacked with tar headers and padding. */
const maxPacked = 1024 * 1024;
const maxUnpacked = 2 * 1024 * 1024;
const maxEntries = 1000;

/**
 * Reads a blueprint from a `.tar.gz` file, and checks its size first. Throws like `unpackBlueprint`, and
 * `not_found` if the file doesn't exist.
 */
export async function readBlueprintArchive(path: string): Promise<BlueprintFiles> {
  const found = await stat(path).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ENOENT') throw cause;
    throw new ShoalError('file-not-found', `${path} doesn't exist`, { cause });
  });
  if (found.size > maxPacked) throw tooLarge(path);
  return unpackBlueprint(await readFile(path), path);
}

/**
 * Reads a blueprint from a gzipped tar archive in memory, without writing anything. The archive contains
 * `blueprint.yaml` and `templates/`, or one folder with these; other files are ignored. Throws
 * `invalid_input` for other content, absolute paths, `..`, links and devices, and as soon as a size or entry
 * limit is exceeded.
 */
export function unpackBlueprint(archive: Uint8Array, place: string): BlueprintFiles {
  if (archive.length > maxPacked) throw tooLarge(place);
  const tar = gunzip(archive, place);
  const files = new Map<string, TarEntry>();
  for (const entry of entriesOf(tar, place)) {
    const path = safePath(entry, place);
    if (entry.type !== 'File' || path.split('/').some((part) => part.startsWith('._'))) continue;
    if (files.has(path)) throw new ShoalError('blueprint-archive-entry', `${place}: duplicate entry ${path}`);
    files.set(path, entry);
  }
  const root = rootOf([...files.keys()], place);
  const texts: Record<string, string> = {};
  for (const [path, { start, size }] of files) {
    const name = path.slice(root.length);
    if (path.startsWith(root) && isBlueprintPath(name))
      texts[name] = blueprintText(tar.subarray(start, start + size), `${place}: ${path}`);
  }
  return blueprintFilesOf(texts, place);
}

function entriesOf(tar: Buffer, place: string): TarEntry[] {
  try {
    const entries = [...tarEntries(tar.length, (start, size) => tar.subarray(start, start + size))];
    if (entries.length <= maxEntries) return entries;
    throw new ShoalError('blueprint-too-large', `${place}: more than ${maxEntries} entries`);
  } catch (thrown) {
    if (!(thrown instanceof TarDamage)) throw thrown;
    throw new ShoalError('blueprint-archive-corrupt', `${place}: the tar archive ${thrown.message}`);
  }
}

function gunzip(archive: Uint8Array, place: string): Buffer {
  try {
    return gunzipSync(archive, { maxOutputLength: maxUnpacked });
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(place);
    throw new ShoalError('blueprint-archive-corrupt', `${place}: not a gzipped tar archive`, { cause });
  }
}

/** The entry's path without a leading `./`. */
function safePath({ path: name, type }: TarEntry, place: string): string {
  const shown = JSON.stringify(name);
  if (type === 'Link' || type === 'SymbolicLink')
    throw new ShoalError(
      'blueprint-archive-entry',
      `${place}: ${shown} is a link; only files and directories are allowed`,
    );
  if (type !== 'File' && type !== 'Directory')
    throw new ShoalError('blueprint-archive-entry', `${place}: ${shown} is neither a file nor a directory`);
  const parts = name.split('/').filter((part) => part !== '.' && part !== '');
  if (name.startsWith('/') || parts.includes('..') || /[\\\0]/.test(name))
    throw new ShoalError(
      'blueprint-archive-entry',
      `${place}: unsafe path ${shown}; paths must stay within the archive`,
    );
  return parts.join('/');
}

/** The path before `blueprint.yaml` in the archive: empty, or one folder. */
function rootOf(paths: readonly string[], place: string): string {
  const found = paths.filter((path) => path === blueprintFile || /^[^/]+\/blueprint\.yaml$/.test(path));
  const [first] = found;
  if (first !== undefined && found.length === 1) return first.slice(0, -blueprintFile.length);
  const what = first === undefined ? `no ${blueprintFile}` : `several: ${found.join(', ')}`;
  const expected = `expected ${blueprintFile} and ${templatesFolder}/, or one folder with these`;
  throw new ShoalError('blueprint-layout-invalid', `${place}: ${what}; ${expected}`);
}
