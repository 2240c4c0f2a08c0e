import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { MemberView, Params } from '@shoal/common';
import { findProgram, needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { renderManifest } from '../render/render-manifest.js';
import { ask, Backend } from '../testing/backend.test.support.js';
import {
  member,
  startHost,
  type TestCase,
  type TestHost,
  toyService,
} from '../testing/harness.test.support.js';
import { answering, dataDirectory, fewer, manifest, serving, setMembers } from './balancers.test.support.js';

// What the blueprint haproxy does beside nginx-lb's doings, with the real program.

const skip = needs('haproxy');

/** Backends that answer, until the test's end. */
async function backends(t: TestCase, addresses: readonly string[], port = 18400): Promise<Backend[]> {
  const started = addresses.map((address) => new Backend(address, port));
  await Promise.all(started.map((backend) => backend.start()));
  t.teardown(() => Promise.all(started.map((backend) => backend.die())));
  return started;
}

interface Balancing {
  readonly host: TestHost;
  readonly url: string;
  readonly base: Params;
}

/** A load balancer on `own`, before these members. */
async function balance(
  t: TestCase,
  own: string,
  members: readonly MemberView[],
  params: Params = {},
): Promise<Balancing> {
  const host = await startHost(t, {
    dataDir: dataDirectory(t),
    address: own,
    members: [member('lb', own), ...members],
  });
  const base: Params = { listenOn: 'node', listenPort: 8080, ...fewer.haproxy };
  const report = await host.converge(manifest('haproxy', 1, { ...base, ...params }));
  if (report.failedHash !== '') throw new Error(JSON.stringify(report.failure));
  return { host, url: `http://${own}:8080/`, base };
}

t.test('a pool that a change gives up serves until haproxy runs with the change', { skip }, async (t) => {
  const own = '127.41.3.9';
  await backends(t, ['127.41.3.1']);
  await backends(t, ['127.41.3.1'], 18401);
  const paths = [{ path: '/other', service: 'other', port: 18401 }];
  const serves = [serving('one', '127.41.3.1', 'gateway:h,other:h')];
  const { host, url, base } = await balance(t, own, serves, { paths });
  t.match(await ask(`${url}other`), { status: 200, body: '127.41.3.1:18401 /other' });

  const statuses = new Set<number>();
  let asking = true;
  const asked = (async () => {
    while (asking) statuses.add((await ask(`${url}other`)).status);
  })();
  const changed = await host.converge(manifest('haproxy', 2, base));
  asking = false;
  await asked;
  t.equal(changed.failedHash, '', changed.failure?.output ?? '');
  t.same([...statuses], [200]);
  t.match(await ask(`${url}other`), { status: 200, body: '127.41.3.1:18400 /other' });
});

t.test('members that the running process was told of are untold with what is undone', { skip }, async (t) => {
  const own = '127.41.6.9';
  const addresses = ['127.41.6.1', '127.41.6.2'];
  const names = addresses.map((address) => `${address}:18400`);
  await backends(t, addresses);
  const both = addresses.map((address, i) => serving(`m${i}`, address));
  const { host, url, base } = await balance(t, own, both);
  const config = readFileSync(join(host.dataDir, 'services/lb/haproxy.cfg'), 'utf8');
  // One leaves, which is noticed with a change that fails behind the load balancer.
  host.members = [member('lb', own), ...both.slice(0, 1)];
  host.events.length = 0;
  const toy = toyService({
    directory: t.testdir(),
    port: 1,
    body: '',
    steps: [{ type: 'exec', id: 'fail', command: ['false'] }],
  });
  const change = manifest('haproxy', 2, base);
  const touched = change.services.map((service) => ({ ...service, drift: 'repair' as const }));
  const failed = await host.converge({ ...change, services: [...touched, toy] });
  t.match(failed.failure, { service: 'toy', undone: true });
  await until('one to have left', () =>
    host.output.some((line) => /gateway_18400\/s2 is going DOWN/.test(line)),
  );
  t.ok(host.kinds().includes('pools:undone'));
  await until('both to be in again', async () => (await answering(url)).join() === names.join());
  t.equal(readFileSync(join(host.dataDir, 'services/lb/haproxy.cfg'), 'utf8'), config, 'without a reload');
});

t.test('the only member serves until its successor does', { skip }, async (t) => {
  const [own, first, next] = ['127.41.16.9', '127.41.16.1', '127.41.16.2'];
  await backends(t, [first, next]);
  const { host, url, base } = await balance(t, own, [serving('one', first)]);
  host.members = [member('lb', own), serving('two', next)];
  host.events.length = 0;
  await host.converge(manifest('haproxy', 2, { ...base, holdTimeout: '30s' }));
  await until('the first to have left', () => /gateway_18400\/s1 is going DOWN/.test(host.output.join()));
  t.match(host.output.join(), /gateway_18400\/s2 is UP.*gateway_18400\/s1 is going DOWN/s);
  t.notMatch(host.output.join(), /gateway_18400\S* has no server available/);
  t.same(await answering(url), [`${next}:18400`]);
});

t.test('members change while the process from before a reload still has a client', { skip }, async (t) => {
  const [own, first, next] = ['127.41.17.9', '127.41.17.1', '127.41.17.2'];
  await backends(t, [first, next]);
  const { host, url, base } = await balance(t, own, [serving('one', first)]);
  const idle = connect(8080, own);
  t.teardown(() => idle.destroy());
  const request = async (): Promise<string> => {
    idle.write('GET / HTTP/1.1\r\nHost: lb\r\n\r\n');
    return String(await once(idle, 'data'));
  };
  const command = async (line: string): Promise<string> =>
    (await connect(join(host.dataDir, 'services/lb/master.sock')).end(`${line}\n`).toArray()).join('');
  await request();
  const pid = /^Pid: (\d+)/m.exec(await command('@1 show info'))?.[1];
  await host.converge(manifest('haproxy', 2, { ...base, readTimeout: '41s' }));

  host.members = [member('lb', own), serving('two', next)];
  const { failure } = await host.converge(manifest('haproxy', 3, { ...base, readTimeout: '42s' }));
  t.equal(failure?.message, undefined);
  t.same(await answering(url), [`${next}:18400`], 'with a revision');
  await setMembers(host, [serving('one', first)], own);
  t.same(await answering(url), [`${first}:18400`], 'and without one');
  await setMembers(host, [serving('two', next)], own);
  await until('the old process to follow', async () =>
    /^current/.test(await command(`@!${pid} shoal members`)),
  );
  t.match(
    await request(),
    new RegExp(`^HTTP/1.1 200.*^connection: close.*${next}`, 'ims'),
    'it was still there, and has the new member',
  );
});

t.test('it follows its file, and restarts with its members, without the agent', { skip }, async (t) => {
  const [own, first, next] = ['127.41.18.9', '127.41.18.1', '127.41.18.2'];
  await backends(t, [first, next]);
  const { host, url } = await balance(t, own, [serving('one', first)]);
  await setMembers(host, [serving('two', next)], own);
  const directory = join(host.dataDir, 'services/lb');
  await host.converger.stop();
  await t.rejects(ask(url), { code: 'ECONNREFUSED' });
  const haproxy = spawn('haproxy', ['-db', '-f', 'haproxy.cfg', '-f', 'shoal-members.cfg'], {
    cwd: directory,
    stdio: 'ignore',
  });
  t.teardown(() => haproxy.kill());
  await until('the new process', () => ask(url), { retryErrors: true });
  t.same(await answering(url), [`${next}:18400`]);

  writeFileSync(
    join(directory, 'shoal-pools'),
    `nonsense\n[gone/s]\n${next} 1\n[gateway_18400/s]\n${first} 18400\n${next} 184`,
  );
  await until('only whole lines to count', async () => (await answering(url)).join() === `${first}:18400`);
});

t.test('more members than there are places for are taken in by a reload', { skip }, async (t) => {
  const own = '127.41.4.100';
  const addresses = Array.from({ length: 20 }, (_, i) => `127.41.4.${i + 10}`);
  const names = addresses.map((address) => `${address}:18400`);
  const members = addresses.map((address, i) => serving(`m${i}`, address));
  await backends(t, addresses);
  const { host, url } = await balance(t, own, members.slice(0, 2));
  const config = () => readFileSync(join(host.dataDir, 'services/lb/haproxy.cfg'), 'utf8');
  const before = config();

  // With the load balancer itself fifteen members.
  await setMembers(host, members.slice(0, 14), own);
  t.same(await answering(url, 42), names.slice(0, 14));
  t.equal(config(), before, 'while there are places, nothing is reloaded');

  await setMembers(host, members, own);
  await until('all to be asked', async () => (await answering(url, 60)).length === names.length);
  t.match(config(), '32 places each');

  await setMembers(host, members.slice(-1), own);
  t.same(
    await answering(url),
    names.filter((name) => name === names.at(-1)),
  );
});

t.test(
  'a member with an IPv6 address joins a running process, and leaves it',
  { skip: skip || needs('ipv6') },
  async (t) => {
    // Load balancers with a loopback address connect from it, which can't reach IPv6.
    const own = '192.0.2.9';
    const url = 'http://127.0.0.1:18480/';
    await backends(t, ['127.41.5.1', '::1']);
    const [old, young] = [serving('old', '127.41.5.1'), serving('young', '::1')] as const;
    const sixth = { ...young, address: '[::1]:9896' };
    const { host } = await balance(t, own, [old], { listenOn: 'all', listenPort: 18480, adminPort: 18481 });
    const pid = readFileSync(join(host.dataDir, 'run/lb.pid'), 'utf8');
    await setMembers(host, [old, sixth], own);
    await until('both to be asked', async () => (await answering(url)).length === 2);
    t.same(await answering(url), ['127.41.5.1:18400', '::1:18400']);
    host.events.length = 0;
    host.converger.factsChanged();
    await setMembers(host, [sixth], own);
    t.same(await answering(url), ['::1:18400'], 'the other left');
    await setMembers(host, [old], own);
    t.same(await answering(url), ['127.41.5.1:18400']);
    t.equal(readFileSync(join(host.dataDir, 'run/lb.pid'), 'utf8'), pid);
  },
);

/** The file that tells logrotate what to do under systemd. */
async function rotation(): Promise<string> {
  const [service] = await renderManifest(
    manifest('haproxy', 1, {}),
    {
      node: { name: 'lb', site: 'here', address: '10.0.0.1' },
      facts: {},
      members: [],
      lease: { tier: 'free', limits: {} },
    },
    {
      supervisor: 'systemd',
      directoryOf: () => '/var/lib/shoal',
      pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
      sizeOf: () => 1,
      proxiesOn: () => [],
    },
  );
  const step = service?.steps.find(({ id }) => id === 'log-rotation');
  if (step?.type !== 'file') throw new Error('no such file');
  return step.content;
}

t.test('its access log is rotated under the open file', { skip: needs('logrotate') }, async (t) => {
  const directory = t.testdir({ 'access.log': 'first\n' });
  const log = join(directory, 'access.log');
  const text = await rotation();
  t.match(text, '/var/log/haproxy/access.log {');
  const file = join(directory, 'rotation');
  writeFileSync(file, text.replace('/var/log/haproxy/access.log', log), { mode: 0o644 });
  const rotate = () =>
    spawnSync(String(findProgram('logrotate')), ['--force', '--state', join(directory, 'state'), file], {
      encoding: 'utf8',
    });
  t.match(rotate(), { status: 0, stderr: '' });
  t.equal(readFileSync(`${log}.1`, 'utf8'), 'first\n');
  appendFileSync(log, 'second\n');
  t.equal(readFileSync(log, 'utf8'), 'second\n');
  t.match(rotate(), { status: 0, stderr: '' });
  t.equal(readFileSync(`${log}.1`, 'utf8'), 'second\n', 'kept plain once');
});
