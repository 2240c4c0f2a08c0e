import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { Ssh, type SshOptions } from './ssh.js';
import { startSshd } from './sshd.test.support.js';

const skip = needs('sshd');
function client(t: Test, options: SshOptions): Ssh {
  const ssh = new Ssh(options);
  t.teardown(() => ssh.close());
  return ssh;
}

t.test('host keys are checked even if ssh_config turns that off', { skip }, async (t) => {
  const { target, fingerprint, configFile, directory } = await startSshd(t);
  const other = await startSshd(t);
  const knownHosts = join(directory, 'known_hosts');
  appendFileSync(
    configFile,
    'StrictHostKeyChecking no\nHashKnownHosts yes\nLogLevel QUIET\nHostKeyAlias web\nRequestTTY force\n',
  );
  writeFileSync(knownHosts, '# no line end');
  t.match(String(execFileSync('ssh-keygen', ['-lf', join(directory, 'host.pub')])), fingerprint);
  const ssh = client(t, { configFile });
  await t.rejects(ssh.connect(target), { reason: 'ssh-host-key-unknown', message: fingerprint });
  await t.rejects(ssh.connect({ ...target, fingerprint: other.fingerprint }), {
    reason: 'ssh-host-key-changed',
    message: `expected ${other.fingerprint}`,
  });
  t.notMatch(readFileSync(join(directory, 'log'), 'utf8'), 'Accepted');
  await ssh.connect({ ...target, fingerprint });
  t.match(readFileSync(knownHosts, 'utf8'), /^# no line end\n\|1\|\S+ ssh-ed25519 \S+\n$/);

  const later = client(t, { configFile });
  t.equal(await later.unknownKey(target), undefined);
  const changed = {
    reason: 'ssh-host-key-changed',
    message: other.fingerprint,
    hint: `-R 'web' -f '${knownHosts}'`,
  };
  await t.rejects(later.connect({ ...other.target, fingerprint: other.fingerprint }), changed);
  await t.rejects(later.unknownKey(other.target), changed);
});

t.test('an alias is reached through a jump host, with keys from an agent', { skip }, async (t) => {
  const [jump, web] = [await startSshd(t), await startSshd(t)];
  const socket = join(web.directory, 'agent');
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
  t.teardown(() => void agent.kill());
  await until('the agent', () => existsSync(socket));
  const keys = [jump, web].map(({ directory }) => join(directory, 'key'));
  execFileSync('ssh-add', ['-q', ...keys], { env: { ...process.env, SSH_AUTH_SOCK: socket } });
  for (const key of keys) rmSync(key);
  const config = `IdentityAgent ${socket}\n${readFileSync(web.configFile)}StrictHostKeyChecking no\nHostName 127.0.0.1
    Host jump\nPort ${jump.target.port}\nHost web\nPort ${web.target.port}\nProxyJump jump\n`;
  writeFileSync(web.configFile, config);
  const ssh = client(t, { configFile: web.configFile });
  const target = { name: 'web', host: 'web', fingerprint: web.fingerprint };
  await t.rejects(ssh.connect(target), { message: `:${jump.target.port} is unknown`, hint: 'jump host' });
  writeFileSync(join(web.directory, 'known_hosts'), jump.isolated.knownHosts);
  const remote = await ssh.connect(target);
  t.equal((await remote.run('echo $HOME')).stdout, `${web.directory}\n`);
});

t.test('failed logins have their own reasons', { skip }, async (t) => {
  const { target, isolated, directory, configFile } = await startSshd(t);
  const ssh = client(t, { isolated });
  writeFileSync(join(directory, 'authorized_keys'), '');
  await t.rejects(ssh.connect(target), { reason: 'ssh-login-refused', message: '(publickey)' });
  rmSync(join(directory, 'host'));
  await t.rejects(ssh.connect(target), { reason: 'ssh-unreachable', message: /closed|reset/ });
  await t.rejects(ssh.connect({ ...target, host: '-V' }), { reason: 'ssh-target-invalid', message: '"-V"' });
  appendFileSync(configFile, 'Prot 22\n');
  await t.rejects(client(t, { configFile }).connect(target), {
    reason: 'ssh-config-invalid',
    message: 'line 5',
  });
  const path = process.env['PATH'];
  process.env['PATH'] = directory;
  await t.rejects(ssh.connect(target), { reason: 'ssh-client-missing', message: 'ENOENT' });
  process.env['PATH'] = path;
});
