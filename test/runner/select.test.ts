import t from 'tap';
import { catalog } from './catalog.js';
import { importGraph } from './imports.js';
import { fitInto, rotate, selectFiles } from './select.js';

const texts: Readonly<Record<string, string>> = {
  'packages/a/package.json': '{ "name": "@shoal/a", "exports": { ".": { "default": "./dist/index.js" } } }',
  'packages/a/src/index.ts': "export * from './known/low.js';",
  'packages/a/src/known/low.ts': '',
  'packages/a/src/known/low.test.ts': "import './low.js';",
  'packages/a/src/other.ts': '',
  'packages/b/src/user.test.ts': "import { low } from '@shoal/a';",
  'test/lab/one.test.ts': "import './helper.js';",
  'test/lab/helper.ts': "run(join(root, 'test/lab/client.py'));",
  'test/lab/client.py': '',
  'test/lab/two.test.ts': '',
};
const paths = Object.keys(texts);
const project = {
  files: catalog(paths, []),
  graph: importGraph(paths, (path) => texts[path] ?? ''),
  subjects: [
    { paths: ['packages/a/src/known/', 'docs/two.md'], tests: ['test/lab/two'] },
    { paths: ['docs/'], tests: [] },
  ],
};

/** `nearest | further`, by names. */
function selected(...changed: string[]): string {
  const { nearest, further } = selectFiles(changed, project);
  return [nearest, further]
    .map((files) => files.map(({ path }) => /(\w+)\.test/.exec(path)?.[1]))
    .join(' | ');
}

t.test('a change selects by imports, also across packages, and by declared paths', async (t) => {
  t.equal(selected('packages/a/src/known/low.ts'), 'low,two | user');
  t.equal(selected('packages/a/src/known/low.test.ts'), 'low | ');
  t.equal(selected('test/lab/client.py'), ' | one');
  t.equal(selected('docs/two.md', 'test/lab/helper.ts'), 'two,one | ', 'the newest change comes first');
  t.equal(selected('docs/other.md', 'test/removed.test.ts'), ' | ');
});

t.test('an unknown path selects everything', async (t) => {
  for (const path of ['.', 'package-lock.json', 'packages/a/src/other.ts', 'test/unused.sh'])
    t.equal(selected('test/lab/two.test.ts', path), 'two | low,user,one', path);
});

t.test('if a third of the files fit, any five commits in a row run all of them', async (t) => {
  const files = Array.from({ length: 90 }, (_, index) => index);
  const ran = (turn: number): number[] => fitInto([rotate(files, turn)], 30, () => 1).flat();
  const counts = files.map((first) => new Set([0, 1, 2, 3, 4].flatMap((next) => ran(first + next))).size);
  t.strictSame([...new Set(counts)], [90]);
});

t.test('earlier lists get the time first, and small files fill the rest', async (t) => {
  t.strictSame(fitInto([[5, 9, 3], [4, 2], [1]], 10, Number), [[5, 3], [2], []]);
});
