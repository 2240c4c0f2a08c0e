import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readPackageKeys, readStagedPackages } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { programFile } from '@shoal/common/testing/program';
import t from 'tap';
import { buildDeb } from '../packages/debs.test.support.js';
import { stagePackages } from './stage-packages.js';

const root = t.testdir();
const list = ['--list', 'keys.json'];
const run = (...args: string[]) =>
  promisify(execFile)(process.execPath, [programFile(), 'upgrade', ...args], { cwd: root });
const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).stdout);

t.test(
  'once a key is trusted, only packages that it has signed are staged',
  { skip: needs('dpkg') },
  async (t) => {
    const { id } = await json('key', 'create', 'own.pem');
    await run('key', 'create', 'other.pem');
    t.equal(statSync(join(root, 'own.pem')).mode & 0o777, 0o600);
    await run('key', 'trust', 'own.pem.pub', ...list);
    t.same(await json('key', 'ls', ...list), [
      { id, publicKey: readFileSync(join(root, 'own.pem.pub'), 'utf8') },
    ]);

    const [staged, trusted] = [join(root, 'staged'), await readPackageKeys(join(root, 'keys.json'))];
    const [deb, agent] = [buildDeb(root, 'shoal', '2.0.0~rc.1'), buildDeb(root, 'shoal-agent', '2.0.0~rc.1')];
    const stage = (...files: string[]) => stagePackages(files, staged, trusted);
    await t.rejects(stage(deb), /shoal_2.0.0~rc.1_amd64.deb isn't signed/);
    await run('sign', deb, '--key', 'other.pem');
    await t.rejects(
      stage(deb),
      new RegExp(`no valid signature from a key that this host trusts \\(${id}\\)`),
    );
    t.same(await json('sign', deb, '--key', 'other.pem', '--key', 'own.pem'), [`${deb}.sig`]);
    copyFileSync(`${deb}.sig`, `${agent}.sig`);
    await t.rejects(stage(deb, agent), /shoal-agent.* signature of another package/);
    writeFileSync(`${agent}.sig`, '<html>Not found</html>');
    await t.rejects(stage(agent), /isn't a signature/);
    t.same(await readStagedPackages(staged), []);
    t.match(await stage(deb, `${deb}.sig`), [{ name: 'shoal', signature: Object }]);
    await t.rejects(stage(buildDeb(root, 'shoal', '2.0.0~rc.1')), /was changed after it was signed/);
    t.match((await run('key', 'rm', id, ...list)).stderr, 'No key is trusted');
  },
);

t.test('a file that is no suitable key is named, and no key is overwritten', async (t) => {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(join(root, 'ec.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  await t.rejects(run('key', 'trust', 'ec.pub', ...list), /ec.pub isn't an Ed25519 key/);
  await t.rejects(run('sign', 'any.deb', '--key', 'ec.pub'), /ec.pub isn't an Ed25519 private key/);
  await t.rejects(run('key', 'create', 'ec'), /ec.pub already exists/);
});
