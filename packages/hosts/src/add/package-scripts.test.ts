import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import t from 'tap';
import { runBelow } from '../ssh/scripts.test.support.js';
import { copyScript } from './package-scripts.js';

t.test('a package is kept only if it has its checksum', async (t) => {
  const root = t.testdir();
  const checksum = createHash('sha256').update('package').digest('hex');
  const copy = (content: string) => runBelow(root, copyScript, ['shoal.deb', checksum], content);
  const files = () => readdirSync(`${root}/var/cache/shoal-install`);
  for (const damaged of ['pockage', 'pack', '']) {
    t.match(copy(damaged), { code: 1, stderr: /^shoal.deb .* checksum is wrong/ });
    t.same(files(), []);
  }
  t.equal(copy('package').code, 0);
  t.same(files(), ['shoal.deb']);
});
