import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { followPrimary, haproxyConfig, membersFile } from './haproxy-files.js';

t.setTimeout(300_000);
const skip = needs('haproxy');
const network = await ownNetwork('127.93');
let hosts = 0;
const nextHost = () => `${network}.${++hosts}`;

/** A server that answers everything with its name. `check`: the status of its check. */
async function startMember(t: Test, name: string, check: number | 'silent', host = nextHost()) {
  const server = createServer((socket) => socket.on('data', () => socket.write(name)).on('error', () => {}));
  const monitor = createHttpServer((_, response) => {
    member.asked += 1;
    if (member.check !== 'silent') response.writeHead(member.check, member.headers).end();
  });
  const [port = 0, checkPort = 0] = await Promise.all(
    [server, monitor].map(async (one) => {
      await once(one.listen(0, host), 'listening');
      t.teardown(() => one.close());
      return (one.address() as { port: number }).port;
    }),
  );
  const line = membersFile({ port, checkPort, checkPath: '/primary' }, [host]);
  const member = { line, check, headers: {}, asked: 0, server, monitor };
  return member;
}

async function startProxy(t: Test, ...members: { line: string }[]) {
  const host = nextHost();
  const cwd = t.testdir({
    'haproxy.cfg': haproxyConfig().replace('fd@3', `${host}:9893`).replace('fd@4', `${host}:9892`),
    'follow-primary.lua': followPrimary,
    members: members.map(({ line }) => line).join(''),
  });
  const child = spawn('haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd });
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (log += text));
  t.teardown(() => {
    if (!t.passing()) console.error(log);
    child.kill();
  });
  const status = async () => (await fetch(`http://${host}:9892/`)).status;
  await until('the proxy', status, { retryErrors: true, timeoutMs: 30_000 });
  const open = async () => {
    // A check is valid for 10 ms.
    await pause(50);
    return connect(9893, host).on('error', () => {});
  };
  return { status, open, list: (text: string) => writeFileSync(join(cwd, 'members'), text) };
}

async function ask(opening: Socket | Promise<Socket>): Promise<string> {
  const socket = await opening;
  return new Promise((resolve) => {
    if (socket.destroyed) resolve('closed');
    socket.once('data', (name) => resolve(`${name}`)).once('close', () => resolve('closed'));
    socket.write('?');
  });
}

function askedAgain(member: { asked: number }, times = 3): Promise<boolean> {
  const wanted = member.asked + times;
  return until('more checks', () => member.asked >= wanted);
}

t.test('from the moment of a demotion, new connections wait for the next primary', { skip }, async (t) => {
  const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 503)];
  const proxy = await startProxy(t, await startMember(t, 'lost', 'silent'), b, a);
  const old = await proxy.open();
  t.equal(await ask(old), 'a');
  a.check = 503;
  const waiting = Array.from({ length: 50 }, () => ask(proxy.open()));
  await askedAgain(b);
  t.equal(await proxy.status(), 503);
  b.check = 200;
  t.same(new Set(await Promise.all(waiting)), new Set(['b']));
  t.equal(await ask(old), 'closed', 'and those to the former primary are closed');
  t.equal(await proxy.status(), 200);
});

t.test(
  'a primary keeps serving while only its check is down, until there is another',
  { skip },
  async (t) => {
    const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 503)];
    const proxy = await startProxy(t, a, b);
    const old = await proxy.open();
    await ask(old);
    a.check = 'silent';
    const before = a.asked;
    t.same([await ask(proxy.open()), await ask(old)], ['a', 'a']);
    t.ok(a.asked - before < 10, 'the connection continues after its check');
    a.monitor.close();
    t.same([await ask(proxy.open()), await ask(old)], ['a', 'a']);
    b.check = 200;
    await once(old, 'close');
    t.equal(await ask(proxy.open()), 'b');
  },
);

t.test('connections wait for the successor of a primary that is gone', { skip }, async (t) => {
  const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 503)];
  const proxy = await startProxy(t, a, b);
  await ask(proxy.open());
  a.monitor.close();
  a.server.close();
  const waiting = ask(proxy.open());
  await until('the loss', async () => (await proxy.status()) === 503);
  b.check = 200;
  t.equal(await waiting, 'b');
});

t.test('neither a failed check nor a new or damaged list closes a connection', { skip }, async (t) => {
  const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 503)];
  const proxy = await startProxy(t, a);
  const old = await proxy.open();
  await ask(old);
  proxy.list(a.line + b.line);
  a.check = 503;
  await askedAgain(b);
  proxy.list(a.line.slice(0, -3));
  a.check = 200;
  await askedAgain(a, 4);
  t.same([await ask(old), await ask(proxy.open())], ['a', 'a']);
  [a.check, b.check] = [503, 200];
  t.equal(await ask(proxy.open()), 'b');
});

t.test(
  'a member that was removed is left, although it still claims to be the primary',
  { skip },
  async (t) => {
    const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 200, '::1')];
    const proxy = await startProxy(t, a);
    const old = await proxy.open();
    await ask(old);
    proxy.list(b.line);
    await once(old, 'close');
    t.equal(await ask(proxy.open()), 'b');
  },
);

t.test('the primary of the highest generation wins, and stays the only one', { skip }, async (t) => {
  const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 'silent')];
  a.headers = { 'Shoal-Generation': '0' };
  const proxy = await startProxy(t, a, b);
  const old = await proxy.open();
  t.equal(await ask(old), 'a');
  [b.check, b.headers] = [200, { 'Shoal-Generation': '1800000000' }];
  await once(old, 'close');
  t.equal(await ask(proxy.open()), 'b');
  b.monitor.close();
  b.server.close();
  await until('the loss', async () => (await proxy.status()) === 503);
  await askedAgain(a);
  t.equal(await proxy.status(), 503, 'the older one is no substitute');
});

t.test('without a primary, a connection is closed and never reaches a replica', { skip }, async (t) => {
  const a = await startMember(t, 'a', 200);
  const proxy = await startProxy(t, a);
  await ask(proxy.open());
  a.check = 503;
  t.equal(await ask(proxy.open()), 'closed');
});
