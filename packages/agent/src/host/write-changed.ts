import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';

/**
 * Writes the files whose text differs, and returns whether there were any. A private file, and a folder that is made for it,
 * can only be read by its owner.
 */
export async function writeChanged(
  files: Iterable<readonly [path: string, text: string]>,
  isPrivate: (path: string) => boolean = () => false,
): Promise<boolean> {
  let isChanged = false;
  for (const [path, text] of files) {
    if ((await readIfExists(path)) === text) continue;
    await mkdir(dirname(path), { recursive: true, ...(isPrivate(path) && { mode: 0o700 }) });
    await writeFileAtomic(path, text, { mode: isPrivate(path) ? 0o600 : 0o644 });
    isChanged = true;
  }
  return isChanged;
}
