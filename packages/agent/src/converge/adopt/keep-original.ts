import { mkdir, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomic } from '@shoal/common';
import type { AdoptedFile } from '../render/rendered.js';
import { digestOfFile, fileAt } from './config-files.js';

/**
 * Saves a file of the host in the service's directory, and returns the copy's path. Next to the original, the
 * program might load the copy. Earlier copies stay: other content gets the ending `.2`, `.3` and so on.
 */
export async function keepOriginal(file: AdoptedFile, serviceDirectory: string): Promise<string> {
  const first = join(serviceDirectory, 'before-shoal', file.path);
  await mkdir(dirname(first), { recursive: true, mode: 0o700 });
  for (let number = 1; ; number += 1) {
    const copy = number === 1 ? first : `${first}.${number}`;
    const kept = await fileAt(copy);
    if (digestOfFile(kept) === digestOfFile(file)) return copy;
    if (kept !== undefined) continue;
    if ('link' in file) await symlink(file.link, copy);
    else await writeFileAtomic(copy, Buffer.from(file.content, file.encoding), { mode: 0o600 });
    return copy;
  }
}
