import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { startSshd } from '@shoal/hosts/testing/ssh/sshd';
import t, { type Test } from 'tap';
import type { Operations } from '../../base/callers/operations.js';
import { newHost } from './addition.js';
import { ann, createScene } from './additions.test.support.js';
import { sshTools } from './ssh-tools.js';

const skip = needs('sshd');
const ownKeys = '# a last line without its end';

/** An addition whose key a real sshd allows. Only the check is left out: it would examine this machine. */
async function allowed(t: Test, ageMs = 0) {
  const sshd = await startSshd(t, { sudoPassword: 'never given' });
  const home = (name: string) => join(sshd.directory, name);
  writeFileSync(home('authorized_keys'), ownKeys);
  mkdirSync(home('.ssh'));
  symlinkSync(home('authorized_keys'), home('.ssh/authorized_keys'));
  const scene = await createScene(t, (access) => ({
    ...sshTools(access, {} as Operations),
    check: async () => [],
  }));
  scene.now -= ageMs;
  const { allowCommand } = await scene.additions.create([sshd.target], ann);
  const env = { HOME: sshd.directory, PATH: process.env['PATH'], TZ: 'XXX+12' };
  execFileSync('sh', ['-ec', `${allowCommand}; ${allowCommand}`], { env });
  t.equal((await scene.confirmAll()).hosts[0]?.hostKey?.fingerprint, sshd.fingerprint);
  const cancel = async () => {
    await scene.additions.cancel(1);
    return (await scene.reaches('canceled')).hosts[0];
  };
  return { home, cancel, keys: () => readFileSync(home('authorized_keys'), 'utf8') };
}

t.test('the key is deleted without sudo, and other lines stay', { skip }, async (t) => {
  const { home, cancel, keys } = await allowed(t);
  t.match(keys(), /^restrict,expiry-time="\d{12}" ssh-ed25519 \S+ shoal-addition-\w+$/m);
  t.match(await cancel(), { access: 'deleted', accessProblem: null });
  t.equal(keys(), `${ownKeys}\n`);
  t.ok(lstatSync(home('.ssh/authorized_keys')).isSymbolicLink());
});

t.test('the host refuses an expired key', { skip }, async (t) => {
  const { cancel } = await allowed(t, 24 * 3_600_000);
  t.match(await cancel(), { access: 'left', accessProblem: /refused/ });
});

t.test('a key that is still in the file is reported', { skip }, async (t) => {
  const { home, cancel, keys } = await allowed(t);
  writeFileSync(home('authorized_keys'), keys().replace('shoal-addition', 'edited'));
  t.match(await cancel(), { access: 'left', accessProblem: /edited line/ });
});

t.test('a host whose key has changed gets no login', { skip }, async (t) => {
  const { home, cancel, keys } = await allowed(t);
  for (const end of ['', '.pub']) copyFileSync(home(`key${end}`), home(`host${end}`));
  t.match(await cancel(), { access: 'left', accessProblem: /has changed/ });
  t.match(keys(), 'shoal-addition');
});

t.test('the services of a host that has joined are awaited without a login', { skip }, async (t) => {
  const { target, directory } = await startSshd(t);
  const answers: Record<string, unknown> = {
    'status.get': { revision: { running: 1 } },
    'node.get': { connected: true, status: 'ok', failed: null, services: [{ service: 'web' }] },
  };
  const { signal } = new AbortController();
  const tools = sshTools(
    {
      actor: ann,
      publicKey: '',
      privateKey: () => '',
      sudoPassword: undefined,
      proxy: () => undefined,
      signal,
    },
    { call: async (name) => answers[name], async *watch() {} },
  );
  t.match(await tools.install([{ ...newHost(target), joined: true }], () => {}), [
    { outcome: 'added', message: 'serves web' },
  ]);
  t.notOk(existsSync(join(directory, 'log')));
});
