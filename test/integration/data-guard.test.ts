import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';

t.test(
  'lost data is told from an emptied folder, and SQLite copies what is committed',
  { skip: needs('python3', 'mount') },
  async (t) => {
    const file = join(import.meta.dirname, '../../integration/data-guard.py');
    const wrapper = ['/usr/bin/unshare', '--mount', 'env', 'PATH=/usr/sbin:/usr/bin'];
    const { status, stderr } = python([file], '', wrapper);
    t.equal(status, 0, stderr);
  },
);
