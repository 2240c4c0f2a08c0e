import { once } from 'node:events';
import type { Socket } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startMember, startProxy } from './primary-proxy.test.support.js';

t.setTimeout(300_000);
const skip = needs('haproxy');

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
  const proxy = await startProxy(t, [await startMember(t, 'lost', 'silent'), b, a]);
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
    const proxy = await startProxy(t, [a, b]);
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
  const proxy = await startProxy(t, [a, b]);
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
  const proxy = await startProxy(t, [a]);
  const old = await proxy.open();
  await ask(old);
  proxy.write('members', a.line + b.line);
  a.check = 503;
  await askedAgain(b);
  proxy.write('members', a.line.slice(0, -3));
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
    const proxy = await startProxy(t, [a]);
    const old = await proxy.open();
    await ask(old);
    proxy.write('members', b.line);
    await once(old, 'close');
    t.equal(await ask(proxy.open()), 'b');
  },
);

t.test('the primary of the highest generation wins, and stays the only one', { skip }, async (t) => {
  const [a, b] = [await startMember(t, 'a', 200), await startMember(t, 'b', 'silent')];
  a.headers = { 'Shoal-Generation': '0' };
  const proxy = await startProxy(t, [a, b]);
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
  const proxy = await startProxy(t, [a]);
  await ask(proxy.open());
  a.check = 503;
  t.equal(await ask(proxy.open()), 'closed');
});

t.test(
  'connections end with a lost host, but not with a server that is idle, busy or demoted',
  { skip },
  async (t) => {
    const connected = async (name: string) => {
      const member = await startMember(t, name, 200);
      const accepted = new Promise<Socket>((resolve) =>
        member.server.on('connection', (socket) => socket.once('data', () => resolve(socket))),
      );
      const client = await (await startProxy(t, [member])).open();
      t.teardown(() => client.destroy());
      await ask(client);
      return { member, client, peer: await accepted };
    };
    const [lost, idle, busy, demoted] = await Promise.all([
      connected('lost'),
      connected('idle'),
      connected('busy'),
      connected('demoted'),
    ]);
    busy.peer.pause();
    busy.client.write(Buffer.alloc(64 * 1024 * 1024));
    idle.member.monitor.close();
    demoted.member.check = 503;
    const began = performance.now();
    lost.member.monitor.close();
    lost.member.server.close();
    await once(lost.client, 'close');
    t.comment(`closed after ${((performance.now() - began) / 1000).toFixed(1)} s`);
    await until('more than 30 s', () => performance.now() - began > 35_000, { timeoutMs: 60_000 });
    t.ok(busy.client.writableLength > 0, 'the busy server has left data unread');
    busy.peer.resume();
    t.match(await Promise.all([idle, busy, demoted].map(({ client }) => ask(client))), [
      'idle',
      'busy',
      'demoted',
    ]);
  },
);
