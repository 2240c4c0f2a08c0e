import { opendir, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { escapeText } from '@shoal/common';

/*
 * Node's glob and libraries give a meaning to `?`, `[` and `{`, which are plain characters in these paths.
 */

/** Whether a path with `*` can match several files. */
export function isPattern(path: string): boolean {
  return path.includes('*');
}

/**
 * Existing paths that match `pattern`, sorted. A `*` matches any text within a name, but not the dot of a
 * hidden one.
 */
export async function namesAt(pattern: string): Promise<string[]> {
  const folder = dirname(pattern);
  const folders = isPattern(folder) ? await namesAt(folder) : [folder];
  const fits = nameTest(basename(pattern));
  const found: string[] = [];
  for (const directory of folders) {
    const names = await readdir(directory).catch(() => []);
    for (const name of names) if (fits.test(name)) found.push(join(directory, name));
  }
  return found.sort();
}

/** The same paths in any order, without keeping them in memory. */
export async function* eachNameAt(pattern: string): AsyncGenerator<string> {
  const folder = dirname(pattern);
  const fits = nameTest(basename(pattern));
  for await (const directory of isPattern(folder) ? eachNameAt(folder) : [folder]) {
    const entries = await opendir(directory, { bufferSize: 256 }).catch(() => []);
    for await (const { name } of entries) if (fits.test(name)) yield join(directory, name);
  }
}

function nameTest(name: string): RegExp {
  const parts = name.split('*').map(escapeText);
  return new RegExp(`^${name.startsWith('*') ? '(?!\\.)' : ''}${parts.join('.*')}$`, 's');
}
