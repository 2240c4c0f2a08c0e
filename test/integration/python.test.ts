import { join } from 'node:path';
import t from 'tap';
import { python } from './python.js';

const root = join(import.meta.dirname, '../../..');
const hasNoLinter = process.env['CI'] !== 'true' && python(['-m', 'pyflakes', '--version']).status !== 0;

t.test('all Python passes pyflakes', { skip: hasNoLinter && 'needs python3-pyflakes' }, async (t) => {
  const folders = ['blueprints', 'blueprint-kit', 'test/lab', 'test/integration'].map((folder) =>
    join(root, folder),
  );
  const { status, stdout, stderr } = python(['-m', 'pyflakes', ...folders]);
  t.equal(status, 0, `${stdout}${stderr}`);
});

t.test('what the programs of blueprints share works', async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/blueprint-kit.py')]);
  t.equal(status, 0, stderr);
});
