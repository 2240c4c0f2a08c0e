import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readStagedPackages } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { buildDeb } from '../packages/debs.test.support.js';
import { stagePackages } from './stage-packages.js';

const skip = needs('dpkg');
const root = t.testdir();

const deb = buildDeb.bind(undefined, root);

function file(name: string, content: Buffer | string): string {
  writeFileSync(join(root, name), content);
  return join(root, name);
}

t.test('packages of one version add up, and another version replaces them', { skip }, async (t) => {
  const staged = join(root, 'adding');
  const first = deb('shoal', '2.0.0~rc.1');
  await stagePackages([first, first], staged);
  await stagePackages([deb('shoal', '2.0.0~rc.1', 'arm64')], staged);
  const sha256 = createHash('sha256').update(readFileSync(first)).digest('hex');
  t.match(await readStagedPackages(staged), [{ version: '2.0.0-rc.1', sha256 }, { architecture: 'arm64' }]);
  await stagePackages([deb('shoal-agent', '2.0.0')], staged);
  t.same(readdirSync(staged), ['index.json', 'shoal-agent_2.0.0_amd64.deb']);
  t.equal(statSync(join(staged, 'shoal-agent_2.0.0_amd64.deb')).mode & 0o777, 0o644);
});

t.test('a bad file is named, and nothing changes', { skip }, async (t) => {
  const staged = join(root, 'refusing');
  const before = await stagePackages([deb('shoal', '2.0.0')], staged);
  const good = deb('shoal', '3.0.0');
  const whole = readFileSync(good);
  const huge = file('huge.deb', '');
  truncateSync(huge, 2 ** 30 + 1);
  const cases: readonly (readonly [string, RegExp])[] = [
    [file('half.deb', whole.subarray(0, 50_000)), /half.deb is incomplete or damaged/],
    [file('almost.deb', whole.subarray(0, -3)), /almost.deb is incomplete or damaged/],
    [file('hole.deb', Buffer.from(whole).fill(0, 50_000, 50_010)), /hole.deb is incomplete or damaged/],
    [file('empty.deb', ''), /empty.deb isn't a Debian package/],
    [file('page.deb', '<html>Not found</html>'), /page.deb isn't a Debian package/],
    [deb('nginx', '3.0.0'), /isn't a package of Shoal, but "nginx/],
    [deb('shoal-agent', '2.0.0'), /different versions: 3.0.0, 2.0.0/],
    [join(root, 'shoal*.deb'), /No such file/],
    [root, /isn't a regular file/],
    [huge, /larger than 1 GiB/],
  ];
  for (const [bad, message] of cases) await t.rejects(stagePackages([good, bad], staged), message);
  t.same(await readStagedPackages(staged), before);
  t.same(readdirSync(staged), ['index.json', 'shoal_2.0.0_amd64.deb']);
});
