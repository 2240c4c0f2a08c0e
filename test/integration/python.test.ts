import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';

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
