import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';
import { newPython, oldPython, pythonFaults } from './python-checks.js';

const root = join(import.meta.dirname, '../../..');

t.test('all Python passes pyflakes', { skip: needs('python3', 'pyflakes') }, async (t) => {
  const folders = ['blueprints', 'blueprint-kit', 'test/lab', 'test/integration'].map((folder) =>
    join(root, folder),
  );
  const { status, stdout, stderr } = python(['-m', 'pyflakes', ...folders]);
  t.equal(status, 0, `${stdout}${stderr}`);
});

t.test('what the programs of blueprints share works', { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/blueprint-kit.py')]);
  t.equal(status, 0, stderr);
});

t.test('old Python files keep their names', async (t) => {
  t.same(
    [...oldPython.keys()].filter((file) => !existsSync(join(root, file))),
    [],
  );
});

const skip = needs('git', 'python-tools');

t.test('new Python passes ruff and mypy', { skip: skip || needs('git-clone') }, async (t) => {
  t.equal(pythonFaults(root), '');
});

t.test('the checks find faults in new files, and only there', { skip }, async (t) => {
  const untyped = 'def double(number):\n    return 2 * number\n';
  const cwd = t.testdir({
    '.gitignore': 'ignored.py\n',
    'ignored.py': 'import os\n',
    blueprints: {
      redis: {
        program: {
          // The path of an old file.
          'judge.py': `import os\nCOUNT: int = ''\n${untyped}`,
          'good.py': 'import judge\n\nprint(judge.double(1))\n',
          'lint.py': 'import os\n',
          'layout.py': 'print( 1 )\n',
          'wrong_type.py': 'COUNT: int = "one"\n',
          'untyped.py': untyped,
        },
      },
      copy: { program: { 'main.py': readFileSync(join(root, 'blueprint-kit/kit_host.py')) } },
    },
    test: { 'helper.py': untyped, 'unused.py': 'import os\n' },
  });
  execFileSync('git', ['init', '--quiet'], { cwd });
  execFileSync('git', ['add', 'test'], { cwd });
  t.same(newPython(cwd), [
    ...['good', 'layout', 'lint', 'untyped', 'wrong_type'].map(
      (name) => `blueprints/redis/program/${name}.py`,
    ),
    'test/helper.py',
    'test/unused.py',
  ]);
  const faults = pythonFaults(cwd);
  t.match(faults, /lint\.py:1:\d+: F401/);
  t.match(faults, /unused\.py:1:\d+: F401/, 'tests are linted');
  t.match(faults, /layout\.py.*reformatted/);
  t.match(faults, /wrong_type\.py:1: .*\[assignment\]/);
  t.match(faults, /untyped\.py:1: .*\[no-untyped-def\]/);
  t.notMatch(faults, /judge\.py|good\.py/, 'an old module can be imported');
  t.notMatch(faults, /helper\.py/, 'tests need no types');
});
