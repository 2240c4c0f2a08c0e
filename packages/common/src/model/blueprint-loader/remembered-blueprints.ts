import type { LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { areSame, type BlueprintFiles } from './blueprint-files.js';
import { parseFolder } from './checked-blueprints.js';

/** Maximum number of cached blueprints. When it is reached, the cache is cleared. */
const mostPlaces = 1000;

interface Remembered {
  readonly texts: BlueprintFiles['texts'];
  readonly blueprint: LoadedBlueprint;
}

/**
 * Returns a `parseFolder` that caches results until the files change. Compiling schemas and templates
 * takes about a hundred times as long as reading them. Invalid blueprints aren't cached.
 */
export function rememberBlueprints(): (files: BlueprintFiles) => Promise<LoadedBlueprint> {
  const known = new Map<string, Remembered>();
  return async (files) => {
    const before = known.get(files.place);
    if (before !== undefined && areSame(before.texts, files.texts)) return before.blueprint;
    known.delete(files.place);
    const blueprint = await parseFolder(files);
    if (known.size >= mostPlaces) known.clear();
    known.set(files.place, { texts: files.texts, blueprint });
    return blueprint;
  };
}
