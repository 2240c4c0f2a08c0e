import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { needs } from '@shoal/common/testing/needs';
import { type Test, t } from 'tap';
import { Ssh, type SshOptions } from './ssh.js';
import { type SshdOptions, startSshd } from './sshd.test.support.js';

const skip = needs('sshd');
async function host(t: Test, server: SshdOptions = {}, client: SshOptions = {}) {
  const sshd = await startSshd(t, server);
  const ssh = new Ssh({ isolated: sshd.isolated, ...client });
  t.teardown(() => ssh.close());
  return { sshd, connect: () => ssh.connect(sshd.target) };
}

const odd = ['', ' a  b ', `it's "$HOME" \`id\` \\n \\ ! *`, 'two\nlines\r\n\n', '-n', 'Łódź ā 東京'];

for (const shell of ['sh', 'bash', 'tcsh', 'fish', 'zsh'] as const) {
  const missing = shell !== 'sh' && shell !== 'bash' && needs(shell);
  t.test(
    `arguments and output are exact behind banners and the login shell ${shell}`,
    { skip: skip || missing },
    async (t) => {
      const profile = `printf 'Welcome\\n\\377no line end'; printf Warning >&2
      /bin/${shell} -c "$SSH_ORIGINAL_COMMAND"; echo Bye; exit`;
      const remote = await (await host(t, { profile, config: 'Banner /etc/shells' })).connect();
      const result = await remote.run(`printf '%s|' "$@"\ncat >&2; exit 255 # end`, {
        args: odd,
        input: 'in\n',
      });
      t.strictSame(result, { code: 255, stdout: `${odd.join('|')}|`, stderr: 'in\n' });
    },
  );
}

t.test('scripts share one login', { skip }, async (t) => {
  const { sshd, connect } = await host(t);
  const remote = await connect();
  const bytes = randomBytes(5_000_000);
  const sum = await remote.run('sha256sum', { input: Readable.from([bytes]) });
  t.match(sum.stdout, createHash('sha256').update(bytes).digest('hex'));
  t.match(await remote.run('exit 3', { input: bytes }), { code: 3 }, 'input may stay unread');
  t.match(await remote.run('set -e; trap "echo trap" EXIT; false; echo no'), { code: 1, stdout: /^trap\n$/ });
  t.notMatch((await remote.run('cat /proc/$$/cmdline; env', { args: ['s3cret'] })).stdout, 's3cret');
  t.equal((await remote.run('yes 0123456789 | head -c 9000000')).stdout.length, 4_000_000);
  async function* broken() {
    yield bytes;
    throw new Error('download failed');
  }
  await t.rejects(remote.run('wc -c', { input: broken() }), { message: 'download failed' });
  t.equal(readFileSync(join(sshd.directory, 'log'), 'utf8').match(/Accepted/g)?.length, 1);
});

t.test('a timeout, an abort and a lost connection are different errors', { skip }, async (t) => {
  const { sshd, connect } = await host(t);
  const remote = await connect();
  const endless = 'while echo tick; do sleep 0.2; done';
  await t.rejects(remote.run(endless, { timeoutMs: 200 }), { name: 'ShoalError', reason: 'ssh-timeout' });
  const stop = new AbortController();
  await t.rejects(remote.run(endless, { signal: stop.signal, onLine: () => stop.abort() }), {
    name: 'AbortError',
  });
  await t.rejects(remote.run(endless, { onLine: sshd.disconnect }), {
    name: 'ShoalError',
    reason: 'ssh-connection-lost',
  });
  await remote.close();
  await t.rejects(remote.run(':'), { name: 'ShoalError', reason: 'ssh-connection-lost' });
  t.match(await (await connect()).run(':'), { code: 0 });
});

t.test('a host that allows one session per connection works', { skip }, async (t) => {
  const remote = await (await host(t, { config: 'MaxSessions 1' })).connect();
  t.strictSame(await remote.run('echo a'), { code: 0, stdout: 'a\n', stderr: '' });
});

t.test('only sudo receives the password, and a wrong one is tried once', { skip }, async (t) => {
  let password: string | undefined;
  const { sshd, connect } = await host(t, { sudoPassword: "p 'ß$" }, { sudoPassword: async () => password });
  await t.rejects(connect(), { reason: 'ssh-sudo-password', message: 'asks for a password' });
  password = 'wrong';
  await t.rejects(connect(), { reason: 'ssh-sudo-password', message: 'refused the password' });
  password = "p 'ß$\nsecond line";
  await t.rejects(connect(), { reason: 'ssh-sudo-password', message: 'one line' });
  password = "p 'ß$";
  t.strictSame(await (await connect()).run('cat', { input: 'a' }), { code: 0, stdout: 'a', stderr: '' });
  t.equal(readFileSync(join(sshd.directory, 'refused'), 'utf8'), 'wrong\n');
});

t.test('a login that runs no commands is explained', { skip }, async (t) => {
  const refusing = await host(t, { profile: 'echo Please log in as admin; exit 142' });
  await t.rejects(refusing.connect(), { reason: 'ssh-no-shell', message: 'Please log in as admin' });
  const waiting = await host(t, { profile: 'read answer' }, { timeoutMs: 1000 });
  await t.rejects(waiting.connect(), { name: 'ShoalError', reason: 'ssh-timeout' });
});

t.test('simultaneous logins try a wrong password twice in all', { skip }, async (t) => {
  const sshd = await startSshd(t, { sudoPassword: 'right' });
  const sudoPassword = async ({ name }: { name: string }) => (name === 'good' ? 'right' : 'wrong');
  const ssh = new Ssh({ isolated: sshd.isolated, sudoPassword });
  t.teardown(() => ssh.close());
  const logIn = (name: string) => ssh.connect({ ...sshd.target, name }).then(() => 'open', String);
  await logIn('good');
  const outcomes = await Promise.all(['a', 'b', 'c', 'd'].map(logIn));
  t.equal(outcomes.filter((text) => text.includes("wasn't tried here")).length, 2);
  t.equal(await logIn('good'), 'open', 'a host that accepted its password still gets it');
  t.match(await logIn('a'), "wasn't tried here");
  t.equal(readFileSync(join(sshd.directory, 'refused'), 'utf8'), 'wrong\nwrong\n');
});
