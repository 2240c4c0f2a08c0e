import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The repository's folder. */
export const root = new URL('../../..', import.meta.url).pathname;

/** The text of a file, by its path in the repository. */
export const read = (path) => readFileSync(join(root, path), 'utf8');
