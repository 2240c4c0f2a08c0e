import { mkdir, readdir, rm, symlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeFileAtomic } from '@shoal/common';
import { statOf } from '../files/disk.js';
import type { AdoptedFile } from '../model/rendered.js';
import { digestOfFile, fileAt } from './config-files.js';

/** Of each file: the first, which may be the host's original, and the newest ones. */
const mostCopies = 10;

/**
 * Saves a file of the host in the service's directory, and returns the copy's path. Next to the original, the
 * program might load the copy. Other content gets the ending `.2`, `.3` and so on.
 */
export async function keepOriginal(file: AdoptedFile, serviceDirectory: string): Promise<string> {
  const first = firstCopy(file.path, serviceDirectory);
  await mkdir(dirname(first), { recursive: true, mode: 0o700 });
  const numbers = await numbersOf(first);
  for (const number of numbers) {
    const copy = numbered(first, number);
    if (digestOfFile(await fileAt(copy, Number.POSITIVE_INFINITY)) === digestOfFile(file)) return copy;
  }
  const copy = numbered(first, (numbers.at(-1) ?? 0) + 1);
  if ('link' in file) await symlink(file.link, copy);
  else await writeFileAtomic(copy, Buffer.from(file.content, file.encoding), { mode: 0o600 });
  for (const number of numbers.slice(1, 2 - mostCopies)) await rm(numbered(first, number));
  return copy;
}

/** Deletes all copies of the file at `path`. */
export async function deleteCopies(path: string, serviceDirectory: string): Promise<void> {
  const first = firstCopy(path, serviceDirectory);
  for (const number of await numbersOf(first)) await rm(numbered(first, number));
}

/** Where the copies of a service are. */
export function copiesDirectory(serviceDirectory: string): string {
  return join(serviceDirectory, 'before-shoal');
}

function firstCopy(path: string, serviceDirectory: string): string {
  return join(copiesDirectory(serviceDirectory), path);
}

function numbered(first: string, number: number): string {
  return number === 1 ? first : `${first}.${number}`;
}

/** The numbers of the existing copies, ascending. */
async function numbersOf(first: string): Promise<number[]> {
  if ((await statOf(dirname(first))) === undefined) return [];
  const names = await readdir(dirname(first));
  const numbers = names.flatMap((name) => {
    const number = name === basename(first) ? 1 : Number(name.slice(basename(first).length + 1));
    return Number.isInteger(number) && number > 0 && name === numbered(basename(first), number)
      ? [number]
      : [];
  });
  return numbers.sort((a, b) => a - b);
}
