import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The checkout. */
export const root: string = join(import.meta.dirname, '../../..');

/** The files in these folders, sorted. This works without Git. */
export function sourceFiles(folders: readonly string[] = ['bench', 'packages', 'test']): string[] {
  const below = (folder: string): string[] =>
    readdirSync(join(root, folder), { withFileTypes: true })
      .filter(({ name }) => name !== 'dist' && name !== 'node_modules')
      .flatMap((entry) =>
        entry.isDirectory() ? below(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
      );
  return folders.flatMap(below).sort();
}
