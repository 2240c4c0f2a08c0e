import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import { root } from '../runner/repository.js';
import { packages } from './layers.js';
import { readSources, violations } from './violations.js';

t.test('imports from a higher layer are found, even of types', async (t) => {
  const sources = new Map([
    ['main.ts', "import { a } from './top/a.js';\nimport '../elsewhere.js';"],
    ['top/a.ts', "import type { B } from '../low/b.js';\nimport 'node:fs';\nimport './deep/c.js';"],
    ['low/b.ts', "import type { A } from '../top/a.js';"],
    ['low/deep/d.ts', "export * from '../../top/deep/c.js';"],
    ['low/e.ts', "export const later = () => import('../main.js');"],
    ['unlisted/g.ts', ''],
  ]);
  t.strictSame(violations({ folder: '', layers: ['top', 'low'] }, sources), [
    "unlisted isn't a listed layer",
    'low/b.ts imports top/a.js from above',
    'low/deep/d.ts imports top/deep/c.js from above',
    'low/e.ts imports main.js from above',
  ]);
});

t.test('a circle in a layer is refused', async (t) => {
  const sources = new Map([
    ['layer/own.ts', "import './a/one.js';"],
    ['layer/a/one.ts', "import '../b/two.js';\nimport './beside.js';"],
    ['layer/b/two.ts', "import type { Own } from '../own.js';\nimport '../c/three.js';"],
    ['layer/c/three.ts', ''],
  ]);
  t.strictSame(violations({ folder: '', layers: ['layer'] }, sources), ['new circle in layer: . a b']);
});

t.test('a circle among the files at the root is refused, even of types or lazy imports', async (t) => {
  const sources = new Map([
    ['main.ts', "import './a.js';"],
    ['a.ts', "export const later = () => import('./b.js');"],
    ['b.ts', "import type { A } from './a.js';"],
  ]);
  t.strictSame(violations({ folder: '', layers: [] }, sources), ['new circle in .: a b']);
});

t.test("a circle among a folder's files is refused in the agent's converge, even of types", async (t) => {
  const sources = new Map([
    ['converge/x/a.ts', "import './b.js';"],
    ['converge/x/b.ts', "import type { A } from './a.js';"],
  ]);
  const agent = packages.find(({ folder }) => folder === 'packages/agent/src');
  t.strictSame(agent && violations(agent, sources), ['new circle in converge: converge/x/a converge/x/b']);
});

t.test("only the core reads the controller's stored head", async (t) => {
  const sources = new Map(
    ['serve/status.ts', 'fleet/rollout/a.ts'].map((path) => [path, 'await revisions.head()']),
  );
  const controller = packages.find(({ folder }) => folder === 'packages/controller/src');
  t.strictSame(controller && violations(controller, sources), [
    'serve/status.ts must use ServiceVersions, not the stored head',
  ]);
});

t.test('an eleventh layer is refused', async (t) => {
  t.strictSame(violations({ folder: '', layers: [...'abcdefghijk'] }, new Map()), [
    '11 layers are more than 10',
  ]);
});

t.test('every package has layers', async (t) => {
  for (const name of readdirSync(join(root, 'packages')))
    t.ok(
      packages.some(({ folder }) => folder === `packages/${name}/src`),
      name,
    );
});

for (const pkg of packages) {
  t.test(`the layers of ${pkg.folder} import only from those below them`, async (t) => {
    const sources = readSources(pkg);
    t.strictSame(violations(pkg, sources), []);
    t.comment(`${pkg.folder}: ${pkg.layers.length} layers, ${sources.size} files`);
    const [top, low] = [pkg.layers[0], pkg.layers.at(-1)];
    t.ok([...sources.keys()].some((path) => path.startsWith(`${low}/`)));
    const planted = new Map([...sources, [`${low}/planted.ts`, `import type { A } from '../${top}/a.js';`]]);
    t.strictSame(violations(pkg, planted), [`${low}/planted.ts imports ${top}/a.js from above`]);
  });
}
