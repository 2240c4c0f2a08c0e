import { posix } from 'node:path';

/** For each file, the files that it uses. */
export type Graph = ReadonlyMap<string, readonly string[]>;

/** Whether only tests and benchmarks use a file. */
export function isTestCode(path: string): boolean {
  return /^(test|bench)\/|\.test\.(support\.)?ts$/.test(path);
}

/**
 * Finds the imports in these sources. A file below `test/` or `bench/` also uses those that it names there: programs,
 * scripts and data. Imports of types count too, which can only select more.
 * @param read returns the text of a file
 */
export function importGraph(paths: readonly string[], read: (path: string) => string): Graph {
  const targets = new Map(paths.map((path) => [path.replace(/\.tsx?$/, '.js'), path]));
  for (const manifest of paths.filter((path) => /^packages\/[^/]+\/package\.json$/.test(path))) {
    const { name, exports = {} } = JSON.parse(read(manifest)) as Manifest;
    for (const [subpath, { default: compiled = '' }] of Object.entries(exports)) {
      const source = targets.get(posix.join(manifest, '..', compiled.replace('dist', 'src')));
      if (source !== undefined) targets.set(posix.join(name, subpath), source);
    }
  }
  const outsidePackages = [...targets].filter(([, path]) => !path.startsWith('packages/'));
  const uses = (path: string, text: string): string[] => {
    if (text.startsWith('@shoal/')) return [targets.get(text) ?? []].flat();
    const beside = targets.get(posix.join(path, '..', text));
    if (beside !== undefined || path.startsWith('packages/')) return [beside ?? []].flat();
    const end = `/${text.replace(/^[./]+/, '')}`;
    return outsidePackages.filter(([name]) => `/${name}`.endsWith(end)).map(([, file]) => file);
  };
  const mention = /@shoal\/[\w/-]+|(?<=['"`\s])[\w./-]+\.(?:js|py|sh|yml|json|txt|gz|proto)\b/g;
  const sources = paths.filter((path) => /\.(tsx?|sh)$/.test(path));
  return new Map(
    sources.map((path) => [
      path,
      [...new Set(read(path).match(mention))].flatMap((text) => uses(path, text)),
    ]),
  );
}

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, { readonly default?: string }>>;
}

/** The files that use a file, directly or not, each with the number of imports between them. It has 0 itself. */
export function dependents(graph: Graph): (path: string) => Map<string, number> {
  const users = new Map<string, string[]>();
  for (const [user, used] of graph)
    for (const path of used) users.set(path, [...(users.get(path) ?? []), user]);
  return (path) => {
    const distances = new Map([[path, 0]]);
    for (const [file, distance] of distances)
      for (const user of users.get(file) ?? []) if (!distances.has(user)) distances.set(user, distance + 1);
    return distances;
  };
}
