import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LoadedBlueprint } from '../model/blueprint/blueprint-set.js';
import type { BlueprintFiles } from '../model/blueprint-loader/blueprint-files.js';
import { parseBlueprint } from '../model/blueprint-loader/parse-blueprint.js';
import { readTree } from '../model/blueprint-loader/source-tree.js';

/** Release 0.4.0, whose tree has the built blueprints of all releases before it. */
const commit = 'bc860c9f323de4a8e8da2ef8d3ea2ae470a2877f';
const folder = 'blueprints/released';

/**
 * The built-in blueprints of 0.3.0 and older, from Git's history. `wanted`: `name@version` of each;
 * default: all. A test that calls this needs `git` and `git-history`.
 */
export function oldBlueprintFiles(...wanted: string[]): BlueprintFiles[] {
  const paths = wanted.length === 0 ? [folder] : wanted.map((key) => `${folder}/${key.replace('@', '-')}`);
  const input = execFileSync('git', ['archive', commit, 'blueprint-kit', ...paths], {
    cwd: join(import.meta.dirname, '../../../..'),
    maxBuffer: 2 ** 26,
  });
  const directory = mkdtempSync(join(tmpdir(), 'shoal-blueprints-'));
  try {
    execFileSync('tar', ['-x', '-C', directory], { input });
    const built = join(directory, folder);
    return readdirSync(built).map((place) => ({ place, texts: readTree(join(built, place)) }));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** The same as a store has them. */
export function oldBlueprints(...wanted: string[]): Promise<LoadedBlueprint[]> {
  const files = oldBlueprintFiles(...wanted);
  return Promise.all(files.map(async (one) => ({ ...(await parseBlueprint(one)), directory: '' })));
}
