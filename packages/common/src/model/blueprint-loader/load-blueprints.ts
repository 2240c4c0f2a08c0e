import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { problemsError } from '../../base/errors/problems.js';
import { type Problem, ShoalError } from '../../base/errors/shoal-error.js';
import { type BlueprintSet, createBlueprintSet, type LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { releasedByName } from '../kinds/released-blueprints.js';
import { readBlueprintArchive } from './blueprint-archive.js';
import { builtinBlueprintsDir } from './blueprint-directory.js';
import { type BlueprintFiles, readBlueprintFolder } from './blueprint-files.js';
import { parseFolder } from './checked-blueprints.js';
import { blueprintHash } from './parse-blueprint.js';

type Parse = (files: BlueprintFiles) => Promise<LoadedBlueprint>;

const archiveName = /\.(tar\.gz|tgz)$/;

/**
 * Loads all blueprints in these directories. Each directory contains one folder per blueprint, with
 * `blueprint.yaml` and `templates/`, or archives named `name-version.tar.gz` with the same content. Throws
 * `invalid_input` with all problems and their positions; `not_found` if a directory doesn't exist.
 */
export async function loadBlueprints(directories: readonly string[]): Promise<BlueprintSet> {
  const { blueprints, problems } = await scanBlueprints(directories);
  if (problems.length > 0) throw problemsError(problems, 'blueprint-invalid');
  return createBlueprintSet(blueprints);
}

/** Valid blueprints, and the problems of the others. */
export interface ScannedBlueprints {
  readonly blueprints: readonly LoadedBlueprint[];
  readonly problems: readonly Problem[];
}

/**
 * Like `loadBlueprints`, but it returns the problems. `parse`: default `parseFolder`. `earlier`: the result for
 * directories that precede these; default: none.
 */
export async function scanBlueprints(
  directories: readonly string[],
  parse: Parse = parseFolder,
  earlier: ScannedBlueprints = { blueprints: [], problems: [] },
): Promise<ScannedBlueprints> {
  const problems = [...earlier.problems];
  const loaded = [...earlier.blueprints];
  for (const path of await placesOf(directories)) {
    try {
      loaded.push(await loadBlueprint(path, parse));
    } catch (thrown) {
      if (!ShoalError.is(thrown)) throw thrown;
      problems.push(...(thrown.problems.length === 0 ? [{ message: thrown.message }] : thrown.problems));
    }
  }
  const own = new Set(loaded.filter((one) => !isShadowable(one)).map(({ name }) => name));
  const found = new Map<string, LoadedBlueprint>();
  for (const blueprint of loaded.filter((one) => !(isShadowable(one) && own.has(one.name)))) {
    const key = `${blueprint.name}@${blueprint.version}`;
    const twin = found.get(key);
    if (twin === undefined) found.set(key, blueprint);
    // Identical copies are harmless. A version with two meanings isn't.
    else if (blueprintHash(twin) !== blueprintHash(blueprint)) problems.push(twinProblem(blueprint, twin));
  }
  return { blueprints: [...found.values()], problems };
}

/** Whether a built-in blueprint is hidden by any other with its name. Users had that name before it existed. */
export function isShadowable({ name, directory }: LoadedBlueprint): boolean {
  return releasedByName(name)?.isShadowable === true && directory.startsWith(`${builtinBlueprintsDir()}/`);
}

/** Folders and archives of these directories. */
async function placesOf(directories: readonly string[]): Promise<string[]> {
  const places: string[] = [];
  for (const directory of directories) {
    try {
      const entries = await readdir(directory, { withFileTypes: true });
      const names = entries
        .filter((entry) => !entry.isFile() || archiveName.test(entry.name))
        .map(({ name }) => name)
        .filter((name) => !name.startsWith('.'));
      places.push(...names.sort().map((name) => join(directory, name)));
    } catch (cause) {
      const code = (cause as NodeJS.ErrnoException).code;
      if (code !== 'ENOENT' && code !== 'ENOTDIR') throw cause;
      throw new ShoalError('file-not-found', `blueprint directory ${directory} doesn't exist`, { cause });
    }
  }
  return places;
}

/** Loads a blueprint from a folder or archive. Throws `invalid_input` with all problems. */
export async function loadBlueprint(path: string, parse: Parse = parseFolder): Promise<LoadedBlueprint> {
  if (!archiveName.test(path)) return parse(await readBlueprintFolder(path));
  const blueprint = await parse(await readBlueprintArchive(path));
  const expected = `${blueprint.name}-${blueprint.version}`;
  if (basename(path).replace(archiveName, '') === expected) return blueprint;
  throw new ShoalError(
    'blueprint-archive-name',
    `${path} contains ${blueprint.name}@${blueprint.version}; rename it to ${expected}.tar.gz`,
  );
}

function twinProblem(blueprint: LoadedBlueprint, twin: LoadedBlueprint): Problem {
  const message = `blueprint ${blueprint.name}@${blueprint.version} is also in ${twin.directory}, with different content; give one of them another version`;
  return { message, position: { file: join(blueprint.directory, 'blueprint.yaml'), line: 1, column: 1 } };
}
