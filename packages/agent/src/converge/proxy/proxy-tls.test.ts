import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { nextHost, type RunningProxy, startMember, startProxy } from './primary-proxy.test.support.js';

// redis-cli, through a real HAProxy, to real Redis servers that only accept TLS.

t.setTimeout(300_000);
const serverName = 'redis.internal';

/** Starts Redis with the certificate in `cwd`. */
async function startRedis(t: Test, cwd: string, check: number) {
  const host = nextHost();
  const tls = '--tls-port 6379 --tls-cert-file own.crt --tls-key-file own.key --tls-auth-clients no';
  const args = `--bind ${host} --port 0 --requirepass sesame ${tls}`.split(' ');
  const server = spawn('redis-server', [...args, '--save', ''], { cwd });
  t.teardown(async () => {
    server.kill();
    await once(server, 'exit');
  });
  let log = '';
  server.stdout.on('data', (text) => (log += text));
  await until('Redis', () => log.includes('Ready to accept connections'), { timeoutMs: 60_000 });
  const member = await startMember(t, 'monitor', check, host);
  return { host, member, line: member.line.replace(/ \d+/, ' 6379') };
}

/** What redis-cli prints, also if it fails. */
async function ask({ host }: RunningProxy, ...command: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], REDISCLI_AUTH: 'sesame' };
  const args = ['-h', host, '-p', '9893', ...command];
  const { stdout, stderr } = await promisify(execFile)('redis-cli', args, { env }).catch((failed) => failed);
  return (stdout + stderr).trim();
}

t.test(
  'a proxy that encrypts for Redis',
  { skip: needs('haproxy', 'redis-server', 'openssl') },
  async (t) => {
    const cwd = t.testdir();
    const [ca = '', otherCa = ''] = ['own', 'other'].map((file) => {
      const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${serverName} -keyout ${file}.key -out ${file}.crt`;
      execFileSync('openssl', request.split(' '), { cwd, stdio: 'ignore' });
      return readFileSync(join(cwd, `${file}.crt`), 'utf8');
    });
    const [first, second] = [await startRedis(t, cwd, 200), await startRedis(t, cwd, 503)];
    const proxy = await startProxy(t, [first, second], { serverName, isDirect: true, ca });

    await t.test('a client without TLS reaches the primary, also after a failover', async (t) => {
      t.equal(await ask(proxy, 'config', 'get', 'bind'), `bind\n${first.host}`);
      t.notMatch(proxy.log(), 'no connection');
      [first.member.check, second.member.check] = [503, 200];
      await until('the next primary', () => proxy.log().includes(`the primary is ${second.host}`));
      t.equal(await ask(proxy, 'config', 'get', 'bind'), `bind\n${second.host}`);
    });

    await t.test('a server with another name or CA gets no command', async (t) => {
      for (const tls of [
        { serverName: 'other.internal', ca },
        { serverName, ca: otherCa },
      ]) {
        const strict = await startProxy(t, [second], { ...tls, isDirect: true });
        t.not(await ask(strict, 'set', 'leaked', 'yes'), 'OK');
        await until('the reason', () => strict.log().includes('no connection to the primary'));
      }
      t.equal(await ask(proxy, 'exists', 'leaked'), '0');
    });

    await t.test('it ends when the CA changes, so that systemd starts it with the new one', async (t) => {
      proxy.write('ca.pem', otherCa);
      t.same(await once(proxy.child, 'exit'), [0, null]);
    });
  },
);
