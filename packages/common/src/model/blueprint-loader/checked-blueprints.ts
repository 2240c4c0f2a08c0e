import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { sha256 } from '../../base/files/sha256.js';
import type { LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { builtinBlueprintsDir } from './blueprint-directory.js';
import type { BlueprintFiles } from './blueprint-files.js';
import { parseBlueprint } from './parse-blueprint.js';

/**
 * File next to the built-in blueprints with what `parseBlueprint` returned for them when Shoal was built, by
 * digest of their texts. Checking them takes a third of a controller's start.
 */
export const checkedFile = '.checked.json';

type CheckedBlueprints = Readonly<Record<string, LoadedBlueprint>>;

let checked: Promise<CheckedBlueprints> | undefined;

/** Like `parseBlueprint`, but doesn't check built-in blueprints again. */
export async function parseFolder(files: BlueprintFiles): Promise<LoadedBlueprint> {
  const builtin = builtinBlueprintsDir();
  if (dirname(files.place) === builtin) {
    checked ??= readChecked(join(builtin, checkedFile));
    const known = (await checked)[digestOfTexts(files)];
    if (known !== undefined) return { ...known, directory: files.place };
  }
  return parseBlueprint(files);
}

/** SHA-256 (hex) of the texts, which doesn't depend on their place. */
export function digestOfTexts({ texts }: Pick<BlueprintFiles, 'texts'>): string {
  const sorted = [...texts].sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256(JSON.stringify(sorted));
}

async function readChecked(path: string): Promise<CheckedBlueprints> {
  const text = await readFile(path, 'utf8').catch(() => '{}');
  return JSON.parse(text) as CheckedBlueprints;
}
