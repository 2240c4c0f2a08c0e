import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs Syncthing: test/lab/subjects/directory/directory-files.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = [{ name: 'a', site: 'here' }];
const known = [{ name: 'files', source: 'cluster', hosts: ['files.internal'], notAfter: null }] as const;

async function check(folders: string): Promise<void> {
  const params = `{ certificate: { certificate: files }, folders: { ${folders} } }`;
  const text = `cluster: c\nservices:\n  site: { blueprint: files, nodes: [a], params: ${params} }\n`;
  await checkedSpec(text, blueprints, { nodes, certificates: { known, now: 0, running: [] } });
}

t.test('mistakes in the spec are refused', async (t) => {
  const shared = 'a: { path: /srv/a, shared: true }';
  await t.resolves(check(`${shared}, b: { path: /srv/ab, files: { .htaccess: x, d/ü..txt: y } }`));
  await t.rejects(check(`${shared}, b: { path: /srv/a/b, shared: true }`), /overlaps the folder a/);
  await t.rejects(check('a: { path: /etc, shared: true }'), /overlaps \/etc\/shoal/);
  await t.rejects(check('a: { path: /var/backups, shared: true }'), /overlaps \/var\/backups\/shoal-files/);
  await t.rejects(check('a: { path: /srv/../etc, shared: true }'), /an absolute path/);
  await t.rejects(check('a: { path: /srv/a }'), /needs files, archive, or shared: true/);
  await t.rejects(check('a: { path: /srv/a, shared: true, files: { x: y } }'), /remove files and archive/);
  await t.rejects(check('a: { path: /srv/a, files: { d/../../x: y } }'), /a relative path/);
});

for (const [behavior, file] of [
  ["the blueprint's program decides correctly", 'files-judge.py'],
  ['its command switches versions, restores backups, and refuses bad archives', 'files-command.py'],
] as const) {
  t.test(behavior, { skip: needs('python3') }, async (t) => {
    const { status, stderr } = python([join(root, 'test/integration', file)], 'files');
    t.equal(status, 0, stderr);
  });
}
