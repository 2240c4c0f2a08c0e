import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { dependents } from '../runner/imports.js';
import { root } from '../runner/repository.js';
import type { Package } from './layers.js';

/** Texts by their paths below a package's folder. */
export type Sources = ReadonlyMap<string, string>;

const mostLayers = 10;
/** As formatted: `from './x.js'`, `import './x.js'`, `import('./x.js')`. Types count too. */
const relativeImport = /\b(?:from |import |import\()'(\.[^']+)'/g;

/** `a/b/c.ts` is in the layer `a` and its folder `b`; `.` where there is none. A file at the root counts as a folder. */
function place(path: string): { layer: string; folder: string } {
  const [layer = '.', folder = '.'] = path.split('/').slice(0, -1);
  return { layer, folder: layer === '.' ? posix.parse(path).name : folder };
}

/** What breaks the rules of a package, one sentence each. */
export function violations({ layers, acyclic = [], reserved = [] }: Package, sources: Sources): string[] {
  const order = ['.', ...layers];
  const imports = [...sources].flatMap(([from, text]) =>
    [...text.matchAll(relativeImport)]
      .map(([, specifier = '']) => ({ from, to: posix.join(from, '..', specifier) }))
      .filter(({ to }) => !to.startsWith('../')),
  );
  const found = [
    ...order.flatMap((layer) => findCircles(layer, imports, (path) => place(path).folder)),
    ...acyclic.flatMap((layer) => findCircles(layer, imports, (path) => path.replace(/\.\w+$/, ''))),
  ];
  const present = new Set([...sources.keys()].map((path) => place(path).layer));
  return [
    ...(layers.length > mostLayers ? [`${layers.length} layers are more than ${mostLayers}`] : []),
    ...[...present].filter((layer) => !order.includes(layer)).map((layer) => `${layer} isn't a listed layer`),
    ...imports
      .filter(({ from, to }) => order.indexOf(place(to).layer) < order.indexOf(place(from).layer))
      .map(({ from, to }) => `${from} imports ${to} from above`),
    ...reserved.flatMap(({ pattern, readers, instead }) =>
      [...sources]
        .filter(([path, text]) => pattern.test(text) && !readers.some((reader) => path.startsWith(reader)))
        .map(([path]) => `${path} must use ${instead}`),
    ),
    ...found.map((circle) => `new circle in ${circle}`),
  ];
}

/** The groups of folders or files in a layer that import each other, as `layer: one other`. */
function findCircles(
  layer: string,
  imports: readonly { from: string; to: string }[],
  partOf: (path: string) => string,
): string[] {
  const graph = new Map<string, string[]>();
  for (const one of imports) {
    const [from, to] = [partOf(one.from), partOf(one.to)];
    if (place(one.from).layer === layer && place(one.to).layer === layer && !graph.get(from)?.includes(to))
      graph.set(from, [...(graph.get(from) ?? []), to]);
  }
  const users = dependents(graph);
  const groups = [...graph.keys()].map((folder) =>
    [...users(folder).keys()].filter((user) => users(user).has(folder)).sort(),
  );
  return [
    ...new Set(groups.filter(({ length }) => length > 1).map((group) => `${layer}: ${group.join(' ')}`)),
  ];
}

/** Reads the code of a package from this checkout. */
export function readSources({ folder, withTests = false }: Package): Sources {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(tsx?|mjs)$/.test(path) && !path.startsWith('dist/'))
    .filter((path) => withTests || !/\.test\.|\/sim\//.test(path));
  return new Map(paths.map((path) => [path, readFileSync(join(root, folder, path), 'utf8')]));
}
