import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Texts by their path below a folder, separated by `/`. */
export type SourceTree = ReadonlyMap<string, string>;

/** File next to the built blueprints with the `treeDigest` of their sources. */
export const sourcesStamp = '.sources';

/** Reads the files below a folder, in the order of their names. Follows links; skips Markdown and hidden files. */
export function readTree(folder: string): SourceTree {
  const entries = (path: string): [string, string][] => {
    const place = join(folder, path);
    if (!statSync(place).isDirectory()) return [[path, readFileSync(place, 'utf8')]];
    const names = readdirSync(place).filter((name) => !/^\.|^__pycache__$|\.md$/.test(name));
    return names.sort().flatMap((name) => entries(join(path, name)));
  };
  return new Map(entries(''));
}

/** The part of a tree below `folder`, with paths from there. */
export function subtree(tree: SourceTree, folder: string): SourceTree {
  const inside = [...tree].filter(([path]) => path.startsWith(`${folder}/`));
  return new Map(inside.map(([path, text]) => [path.slice(folder.length + 1), text]));
}

/** SHA-256 (hex) of a tree's paths and texts. */
export function treeDigest(tree: SourceTree): string {
  const hash = createHash('sha256');
  for (const [path, text] of tree) hash.update(`${path}\0`).update(text).update('\0');
  return hash.digest('hex');
}
