import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.js';

/** The shared fragments that each source of a blueprint includes. All are paths in the checkout. */
const includes = readdirSync(join(root, 'blueprints'), { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(yaml|liquid)$/.test(path))
  .map((path) => {
    const text = readFileSync(join(root, 'blueprints', path), 'utf8');
    const fragments = text.match(/(?<=#include )shared\/\S+/g) ?? [];
    return { path: `blueprints/${path}`, fragments: fragments.map((one) => `blueprints/${one}`) };
  });

/** What the files with these prefixes include, also through other fragments. */
export function includedFragments(prefixes: readonly string[]): string[] {
  const direct = includes
    .filter(({ path }) => prefixes.some((prefix) => path.startsWith(prefix)))
    .flatMap(({ fragments }) => fragments);
  return direct.length === 0 ? [] : [...direct, ...includedFragments(direct)];
}
