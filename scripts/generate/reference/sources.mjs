import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository's folder. */
export const root = fileURLToPath(new URL('../../..', import.meta.url));

/** The text of a file, by its path in the repository. */
export const read = (path) => readFileSync(join(root, path), 'utf8');
