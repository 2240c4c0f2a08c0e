import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { blueprintHash, type LoadedBlueprint, parseReleasedHashes, releasedFile } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/** The hashes of the versions that releases have shipped, by the list in the directory of the built-in blueprints. */
export async function releasedHashes(builtin: string): Promise<ReadonlySet<string>> {
  const list = join(builtin, releasedFile);
  return new Set(existsSync(list) ? parseReleasedHashes(await readFile(list, 'utf8')).values() : []);
}

/**
 * The released versions of built-in blueprints that aren't `shipped` in the directory `builtin`, but that this cluster
 * has used. They are found by their hashes, so a blueprint that an operator has removed doesn't return as a built-in one.
 * Their `directory` is the file that lists them.
 */
export async function earlierVersions(
  store: Store,
  builtin: string,
  shipped: readonly LoadedBlueprint[],
): Promise<LoadedBlueprint[]> {
  const present = new Set(shipped.map((blueprint) => blueprintHash(blueprint)));
  const hashes = [...(await releasedHashes(builtin))];
  const stored = await Promise.all(
    hashes
      .filter((hash) => !present.has(hash))
      .map((hash) => getJson<LoadedBlueprint>(store, keys.blueprint(hash))),
  );
  return stored.flatMap((one) => (one ? { ...one.value, directory: join(builtin, releasedFile) } : []));
}
