import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import { root } from '../runner/repository.js';
import { houses } from './rooms.js';
import { readSources, violations } from './violations.js';

t.test('imports from a higher room are found, even of types', async (t) => {
  const sources = new Map([
    ['main.ts', "import { a } from './top/a.js';\nimport '../elsewhere.js';"],
    ['top/a.ts', "import type { B } from '../low/b.js';\nimport 'node:fs';\nimport './deep/c.js';"],
    ['low/b.ts', "import type { A } from '../top/a.js';"],
    ['low/deep/d.ts', "export * from '../../top/deep/c.js';"],
    ['low/e.ts', "export const later = () => import('../main.js');"],
    ['unlisted/g.ts', ''],
  ]);
  t.strictSame(violations({ folder: '', rooms: ['top', 'low'] }, sources), [
    "unlisted isn't a listed room",
    'low/b.ts imports top/a.js from above',
    'low/deep/d.ts imports top/deep/c.js from above',
    'low/e.ts imports main.js from above',
  ]);
});

t.test('a circle in a room is refused, unless exactly its folders are listed', async (t) => {
  const sources = new Map([
    ['room/own.ts', "import './a/one.js';"],
    ['room/a/one.ts', "import '../b/two.js';\nimport './beside.js';"],
    ['room/b/two.ts', "import type { Own } from '../own.js';\nimport '../c/three.js';"],
    ['room/c/three.ts', ''],
  ]);
  const found = (...circles: string[]) => violations({ folder: '', rooms: ['room'], circles }, sources);
  t.strictSame(found(), ['new circle in room: . a b']);
  t.strictSame(found('room: . a b'), []);
  t.strictSame(found('room: a b'), ['new circle in room: . a b', 'outdated circle in room: a b']);
});

t.test('an eleventh room is refused', async (t) => {
  t.strictSame(violations({ folder: '', rooms: [...'abcdefghijk'] }, new Map()), [
    '11 rooms are more than 10',
  ]);
});

t.test('every package has rooms', async (t) => {
  for (const name of readdirSync(join(root, 'packages')))
    t.ok(
      houses.some(({ folder }) => folder === `packages/${name}/src`),
      name,
    );
});

for (const house of houses) {
  t.test(`the rooms of ${house.folder} import only from those below them`, async (t) => {
    const sources = readSources(house);
    t.strictSame(violations(house, sources), []);
    t.comment(
      `${house.folder}: ${house.rooms.length} rooms, ${house.circles?.length ?? 0} circles, ${sources.size} files`,
    );
    const [top, low] = [house.rooms[0], house.rooms.at(-1)];
    t.ok([...sources.keys()].some((path) => path.startsWith(`${low}/`)));
    const planted = new Map([...sources, [`${low}/planted.ts`, `import type { A } from '../${top}/a.js';`]]);
    t.strictSame(violations(house, planted), [`${low}/planted.ts imports ${top}/a.js from above`]);
  });
}
