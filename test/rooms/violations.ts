import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { dependents } from '../runner/imports.js';
import { root } from '../runner/repository.js';
import type { House } from './rooms.js';

/** Texts by their paths below a house's folder. */
export type Sources = ReadonlyMap<string, string>;

const mostRooms = 10;
/** As formatted: `from './x.js'`, `import './x.js'`, `import('./x.js')`. Types count too. */
const relativeImport = /\b(?:from |import |import\()'(\.[^']+)'/g;

/** `a/b/c.ts` is in the room `a` and its folder `b`; `.` where there is none. */
function place(path: string): { room: string; folder: string } {
  const [room = '.', folder = '.'] = path.split('/').slice(0, -1);
  return { room, folder };
}

/** What breaks the rules of a house, one sentence each. */
export function violations({ rooms, circles = [] }: House, sources: Sources): string[] {
  const order = ['.', ...rooms];
  const imports = [...sources].flatMap(([from, text]) =>
    [...text.matchAll(relativeImport)]
      .map(([, specifier = '']) => ({ from, to: posix.join(from, '..', specifier) }))
      .filter(({ to }) => !to.startsWith('../')),
  );
  const found = rooms.flatMap((room) => findCircles(room, imports));
  const present = new Set([...sources.keys()].map((path) => place(path).room));
  return [
    ...(rooms.length > mostRooms ? [`${rooms.length} rooms are more than ${mostRooms}`] : []),
    ...[...present].filter((room) => !order.includes(room)).map((room) => `${room} isn't a listed room`),
    ...imports
      .filter(({ from, to }) => order.indexOf(place(to).room) < order.indexOf(place(from).room))
      .map(({ from, to }) => `${from} imports ${to} from above`),
    ...found.filter((circle) => !circles.includes(circle)).map((circle) => `new circle in ${circle}`),
    ...circles.filter((circle) => !found.includes(circle)).map((circle) => `outdated circle in ${circle}`),
  ];
}

/** The groups of folders in a room that import each other, as `room: one other`. */
function findCircles(room: string, imports: readonly { from: string; to: string }[]): string[] {
  const graph = new Map<string, string[]>();
  for (const one of imports) {
    const [from, to] = [place(one.from), place(one.to)];
    if (from.room === room && to.room === room && !graph.get(from.folder)?.includes(to.folder))
      graph.set(from.folder, [...(graph.get(from.folder) ?? []), to.folder]);
  }
  const users = dependents(graph);
  const groups = [...graph.keys()].map((folder) =>
    [...users(folder).keys()].filter((user) => users(user).has(folder)).sort(),
  );
  return [
    ...new Set(groups.filter(({ length }) => length > 1).map((group) => `${room}: ${group.join(' ')}`)),
  ];
}

/** Reads the code of a house from this checkout. */
export function readSources({ folder, withTests = false }: House): Sources {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(tsx?|mjs)$/.test(path) && !path.startsWith('dist/'))
    .filter((path) => withTests || !/\.test\.|\/sim\//.test(path));
  return new Map(paths.map((path) => [path, readFileSync(join(root, folder, path), 'utf8')]));
}
