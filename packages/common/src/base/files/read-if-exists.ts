import { readdir, readFile } from 'node:fs/promises';

/** For `catch`: a missing file gives undefined. */
export function ignoreMissing(thrown: unknown): undefined {
  if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown;
  return undefined;
}

/** The text of a file; undefined if it doesn't exist. */
export function readIfExists(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch(ignoreMissing);
}

/** The sorted names in a directory; none if it doesn't exist. */
export async function listIfExists(directory: string): Promise<string[]> {
  return (await readdir(directory).catch(ignoreMissing))?.sort() ?? [];
}
