import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  blueprintHash,
  builtinBlueprintsDir,
  checkoutBlueprints,
  compareVersions,
  loadBlueprints,
  parseReleasedHashes,
  releasedFile,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { oldBlueprints } from '@shoal/common/testing/old-blueprints';
import t from 'tap';

// The build refuses to change a released version of a built-in blueprint. At a release, list the new ones:
//   node test/dist/integration/released-blueprints.test.js --release

const list = join(checkoutBlueprints().sources, releasedFile);
const released = parseReleasedHashes(readFileSync(list, 'utf8'));
const shipped = (await loadBlueprints([builtinBlueprintsDir()])).list();
const unreleased = shipped.filter(({ name, version }) => !released.has(`${name}@${version}`));

t.test('one version of each blueprint is shipped, and no released one is newer', async (t) => {
  t.equal(new Set(shipped.map(({ name }) => name)).size, shipped.length);
  const newer = [...released.keys()].filter((key) => {
    const [name, version = ''] = key.split('@');
    return shipped.some((one) => one.name === name && compareVersions(one.version, version) < 0);
  });
  t.strictSame(newer, []);
});

t.test('the list has the hashes of old versions', { skip: needs('git', 'git-history') }, async (t) => {
  const old = await oldBlueprints();
  t.ok(old.length > 0);
  for (const one of old) t.equal(released.get(`${one.name}@${one.version}`), blueprintHash(one));
});

if (process.argv.includes('--release')) {
  const lines = unreleased.map((one) => `${one.name}@${one.version} ${blueprintHash(one)}\n`);
  appendFileSync(list, lines.join(''));
  t.comment(`added to ${list}:\n${lines.join('')}`);
}
