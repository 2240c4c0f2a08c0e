import { readFile } from 'node:fs/promises';

/** The text of a file; undefined if it doesn't exist. */
export async function readIfExists(path: string): Promise<string | undefined> {
  return await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
}
