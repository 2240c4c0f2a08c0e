import type { TestFile } from './catalog.js';
import { dependents, type Graph, isTestCode } from './imports.js';
import type { Subject } from './subjects.js';

/** What a change means for the test files. Each file is in one of the three lists. */
export interface Selection {
  /** Changed themselves, import a changed file, or declare its path. Those of the newest change come first. */
  readonly nearest: readonly TestFile[];
  /** Depend on the change through other files; all the others if a path is unknown. */
  readonly further: readonly TestFile[];
  readonly unaffected: readonly TestFile[];
  /** Changed paths that no subject declares. */
  readonly unknown: readonly string[];
}

/** What the selection is based on. */
export interface Project {
  readonly files: readonly TestFile[];
  readonly graph: Graph;
  readonly subjects: readonly Subject[];
}

/** @param changed paths, the most recently changed first */
export function selectFiles(changed: readonly string[], { files, graph, subjects }: Project): Selection {
  const usersOf = dependents(graph);
  const [nearest, reached] = [new Set<TestFile>(), new Set<TestFile>()];
  const unknown: string[] = [];
  for (const path of changed) {
    const users = usersOf(path);
    const importing = files.filter((file) => users.has(file.path));
    // A package's tests are no part of the program that subjects start.
    const isUnitTest = path.startsWith('packages/') && isTestCode(path);
    const declaring = isUnitTest ? [] : subjects.filter(({ paths }) => isBelow(path, paths));
    const covering = files.filter((file) => declaring.some(({ tests }) => isBelow(file.path, tests)));
    const direct = importing.filter((file) => (users.get(file.path) ?? 0) <= 1);
    for (const file of [...direct, ...covering]) nearest.add(file);
    for (const file of importing) reached.add(file);
    const isKnownTestCode = isTestCode(path) && (importing.length > 0 || path.endsWith('.test.ts'));
    if (declaring.length === 0 && !isKnownTestCode) unknown.push(path);
  }
  const others = files.filter((file) => !nearest.has(file));
  const isSelected = (file: TestFile): boolean => unknown.length > 0 || reached.has(file);
  return {
    nearest: [...nearest],
    further: others.filter(isSelected),
    unaffected: others.filter((file) => !isSelected(file)),
    unknown,
  };
}

/** Whether a path starts with one of these prefixes. */
export function isBelow(path: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => path.startsWith(prefix));
}

/**
 * The same files, starting at another place for each turn. Steps of the golden ratio spread the places evenly,
 * however few turns there are.
 */
export function rotate<T>(files: readonly T[], turn: number): T[] {
  const start = Math.floor(((turn * 0.618_033_988_75) % 1) * files.length);
  return [...files.slice(start), ...files.slice(0, start)];
}

/**
 * Takes files from each list in its order while they are expected to fit.
 * @param cost the seconds of the whole machine that a file uses
 */
export function fitInto<T>(
  lists: readonly (readonly T[])[],
  seconds: number,
  cost: (file: T) => number,
): T[][] {
  let left = seconds;
  const take = (file: T): boolean => {
    if (cost(file) > left) return false;
    left -= cost(file);
    return true;
  };
  return lists.map((files) => files.filter(take));
}
