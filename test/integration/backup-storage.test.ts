import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';

t.test('storage that hangs, is local or is missing is recognized', { skip: needs('python3') }, async (t) => {
  const file = join(import.meta.dirname, '../../integration/backup-storage.py');
  const { status, stderr } = python([file], 'postgresql');
  t.equal(status, 0, stderr);
});
