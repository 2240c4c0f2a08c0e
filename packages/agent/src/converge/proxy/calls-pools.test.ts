import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { surgeTag } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { phaseTag } from '../../membership/release-tags.js';
import { Caller, instance, named, port } from './calls.test.support.js';

t.setTimeout(600_000);
const skip = needs('haproxy');

/** Sends GETs and POSTs on several connections. Resolves with the answers that weren't 200. */
function keepCalling(caller: Caller): () => Promise<string[]> {
  let isStopped = false;
  const loops = ['GET', 'POST', 'POST'].map(async (method) => {
    const failures: string[] = [];
    for (; !isStopped; await pause(5)) {
      const answer = await caller.call('/', { method });
      if (!answer.startsWith('200')) failures.push(`${method} ${answer}`);
    }
    return failures;
  });
  return async () => {
    isStopped = true;
    return (await Promise.all(loops)).flat();
  };
}

t.test('calls follow drains, health and second copies without a reload', { skip }, async (t) => {
  const [a, b] = [await instance(t, named('a')), await instance(t, named('b'))];
  const caller = await Caller.start(t, [a.member(), b.member()]);
  t.same(await caller.shares(20), { '200 a': 10, '200 b': 10 }, 'on one connection');
  const idle = async () =>
    (await caller.proxies.usage('api', [caller.name], [`${a.host}:${port}`]))?.idleConnections;
  t.type(await idle(), 'number');

  caller.members = [a.member({ drain: 'api' }), b.member()];
  caller.proxies.factsChanged();
  const used = async () => [...((await caller.proxies.usage('api', [caller.name], []))?.backends ?? [])];
  await until('the drain to be confirmed', async () => (await used()).join() === b.host);
  t.same(await caller.shares(4), { '200 b': 4 });
  await caller.follow(a.member(), b.member({ svc: 'api:u' }));
  t.same(await caller.shares(4), { '200 a': 4 });

  const copy = named('copy').listen(port + 1, a.host);
  t.teardown(() => copy.close());
  await caller.follow(
    a.member({ drain: 'api', ...surgeTag(new Map([['api', { port: port + 1, replaces: port }]])) }),
  );
  t.same(await caller.shares(4), { '200 copy': 4 });
  t.same(await used(), [`${a.host} ${port + 1}`]);
  t.equal(caller.reloads, 0);
  t.equal(
    await caller.proxies.usage('api', ['edge'], []),
    undefined,
    "it doesn't answer for a load balancer",
  );
});

t.test('calls follow an instance to another port, unless the link names one', { skip }, async (t) => {
  const [a, b] = [await instance(t, named('a')), await instance(t, named('b'))];
  const moved = named('moved').listen(port + 1, a.host);
  t.teardown(() => moved.close());
  const caller = await Caller.start(t, [a.member({ prt: `api:${port}` }), b.member({ prt: `api:${port}` })]);
  await caller.follow(a.member({ prt: `api:${port + 1}` }), b.member({ prt: `api:${port}` }));
  t.same(await caller.shares(4), { '200 moved': 2, '200 b': 2 });
  const usage = await caller.proxies.usage('api', [caller.name], []);
  t.same([...(usage?.backends ?? [])], [a.host, b.host], 'a drain knows both as instances');
  await caller.proxies.add(caller.name, [caller.link({ port: port + 1 })], []);
  t.same(await caller.shares(4), { '200 moved': 2, '200 b': 2 }, 'after the caller has changed too');
  t.equal(caller.reloads, 0);

  const fixed = caller.link({ isPortSet: true });
  await caller.proxies.add(caller.name, [fixed], []);
  const answers = [
    await caller.call('/', { host: fixed.host }),
    await caller.call('/', { host: fixed.host }),
  ];
  t.same(answers.sort(), ['200 a', '200 b']);
});

t.test('more instances, another link and other options lose no call', { skip }, async (t) => {
  const all = await Promise.all(
    Array.from({ length: 9 }, (_, at) =>
      instance(
        t,
        named(`${at}`, ({ url, headers }, response) => url === '/host' && response.end(headers.host)),
      ),
    ),
  );
  const members = all.map((one) => one.member());
  const caller = await Caller.start(t, members.slice(0, 2));
  const session = connect(caller.address).setEncoding('utf8');
  t.teardown(() => session.destroy());
  const stop = keepCalling(caller);
  await caller.follow(...members);
  t.equal(caller.reloads, 1);
  await until('calls to all instances', async () => Object.keys(await caller.shares(30)).length === 9);

  const second = caller.link({ isPortSet: true });
  await caller.proxies.add(caller.name, [caller.link({ hostHeader: 'api.example' }), second], []);
  t.match(await caller.call('/', { host: second.host }), /^200/);
  await until('the other option', async () => (await caller.call('/host')) === '200 api.example');
  await caller.proxies.restore([caller.name]);
  await until('a rollback', async () => (await caller.call('/host')) === `200 ${caller.address.host}:9893`);
  t.match(await caller.call('/', { host: second.host }), /^200/, 'the new version may still run');
  const { reloads } = caller;
  await caller.proxies.settle([caller.name]);
  t.equal(await caller.call('/', { host: second.host }), '503 no node serves api');
  t.equal(caller.reloads, reloads, 'a link that is gone needs no reload');
  t.same(await stop(), []);
  session.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  t.match(await once(session, 'data'), [/^HTTP\/1.1 200/], 'a TCP session has lasted');
});

t.test('a connection from before a reload follows later members', { skip }, async (t) => {
  const [a, b] = [await instance(t, named('a')), await instance(t, named('b'))];
  const caller = await Caller.start(t, [a.member()]);
  t.equal(await caller.call(), '200 a');
  await caller.proxies.add(caller.name, [caller.link({ isPortSet: true })], []);
  await caller.follow(b.member());
  // The former process reads the file by itself.
  await pause(200);
  t.equal(await caller.call('/', { method: 'POST' }), '200 b');
});

t.test('it starts with an empty pool, and keeps its members without the agent', { skip }, async (t) => {
  const caller = await Caller.start(t, []);
  t.equal(await caller.call(), '503 no node serves api');
  t.match(
    await until('a warning', () => caller.proxies.problemOf(caller.name)),
    'calls to api fail, because no node runs',
  );
  const [a, b] = [await instance(t, named('a')), await instance(t, named('b'))];
  await caller.follow(a.member(), b.member());
  caller.members = [];
  await caller.restartAgent();
  await until('the members to be confirmed', () => caller.proxies.usage('api', [caller.name], []));
  await caller.stopAgent();
  await caller.stopProxy();
  await caller.startProxy();
  t.same(await caller.shares(4), { '200 a': 2, '200 b': 2 }, 'after a reboot');

  a.end();
  const stop = keepCalling(caller);
  const before = (await caller.lines(1)).length;
  await until('no more attempts at the dead instance', async () => {
    const lines = (await caller.lines(before + 20)).slice(-20);
    return lines.every(({ retries }) => retries === '0');
  });
  t.same(await stop(), []);
  b.end();
  t.equal(await caller.call(), '503 no instance of api accepts a connection');
  await caller.stopProxy();
  await caller.restartAgent();
  t.match(
    await until('a warning', () => caller.proxies.problemOf(caller.name)),
    "its local proxy doesn't answer",
  );
});

t.test("calls wait while a service's only instance restarts", { skip }, async (t) => {
  const old = named('old');
  const a = await instance(t, old);
  const caller = await Caller.start(t, [a.member()]);
  t.same(caller.proxies.asks(), [{ api: 0 }]);
  // That sets HAProxy's clock back.
  await caller.freezeProxy(4000);
  await caller.follow(a.member(phaseTag(new Map([['api', 'restarting']]), 5)));
  t.same(caller.proxies.asks(), [{ api: 2 }]);
  a.end();
  const held = [caller.call(), caller.call('/', { method: 'POST', body: 'x' })];
  const session = connect(caller.address).setEncoding('utf8');
  t.teardown(() => session.destroy());
  const gone = connect(caller.address);
  gone.write('POST /abandoned HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n');
  // Long enough for the checks to take it out.
  await pause(4000);
  gone.destroy();
  await caller.lines(1);
  const paths: unknown[] = [];
  const next = named('new', ({ url }) => void paths.push(url)).listen(port, a.host);
  t.teardown(() => next.close());
  await caller.follow(a.member());
  t.same(await Promise.all(held), ['200 new', '200 new']);
  session.write('GET / HTTP/1.0\r\n\r\n');
  t.match(await once(session, 'data'), [/^HTTP\/1.1 200/], 'also a TCP session');
  t.same(paths, ['/', '/', '/']);
  t.ok((await caller.lines(3)).slice(1, 3).every(({ held }) => Number(held) > 3));
});

t.test('only what is safe is repeated, and every failure is answered and logged', { skip }, async (t) => {
  const seen: string[] = [];
  const closes = (always: boolean) => (request: IncomingMessage) => {
    if (request.url === '/' || !(always || request.url === '/both')) return false;
    seen.push(`${request.method}`);
    return request.socket.destroy();
  };
  const [a, b] = [await instance(t, named('a', closes(true))), await instance(t, named('b', closes(false)))];
  for (const options of [{}, { protocol: 'http' } as const]) {
    const caller = await Caller.start(t, [a.member(), b.member()], options);
    // The calls below use connections again.
    await caller.shares(4);
    t.same([await caller.call('/a'), await caller.call('/a')], ['200 b', '200 b']);
    const closed = '502 the service closed the connection without an answer';
    for (const body of ['', 'x', 'x'.repeat(20_000)]) {
      await caller.shares(4);
      seen.length = 0;
      t.equal(await caller.call('/both', { method: 'POST', body }), closed, `${body.length} bytes`);
      t.same(seen, ['POST']);
    }
    t.match(await caller.call('/both'), /^502/);
    const failed = (await caller.lines(22)).filter(({ status }) => status !== '200');
    t.match(failed, Array(4).fill({ service: 'api', status: '502', path: '/both' }));
    t.equal(failed.length, 4);
  }
});

t.test(
  'calls stay in their site, and spill over while too few instances serve there',
  { skip },
  async (t) => {
    const [a, b, c, x] = await Promise.all([...'abcx'].map((name) => instance(t, named(name))));
    if (!(a && b && c && x)) throw new Error('no instances');
    const [here, drained] = [{ site: 'here' }, { site: 'here', drain: 'api' }];
    const far = x.member({ site: 'there' });
    const all = [a.member(here), b.member(here), c.member(here), far];
    const caller = await Caller.start(t, all, { preferSite: true });
    t.same(await caller.shares(12), { '200 a': 4, '200 b': 4, '200 c': 4 });
    t.ok(
      (await caller.proxies.usage('api', [caller.name], []))?.backends.has(x.host),
      'a drain waits for it',
    );
    await caller.follow(a.member(drained), b.member(here), c.member(here), far);
    t.same(await caller.shares(12), { '200 b': 6, '200 c': 6 });
    await caller.follow(a.member(drained), b.member(drained), c.member(here), far);
    t.same(Object.keys(await caller.shares(12)).sort(), ['200 c', '200 x']);
    await caller.follow(...all);
    t.same(await caller.shares(12), { '200 a': 4, '200 b': 4, '200 c': 4 });
    t.equal(caller.reloads, 0);

    await caller.stopAgent();
    for (const local of [a, b, c]) local.end();
    const answers = await Promise.all(Array.from({ length: 12 }, () => caller.call('/', { method: 'POST' })));
    t.same([...new Set(answers)], ['200 x'], 'all of them fail at once, without the agent');
    const back = named('back').listen(port, b.host);
    t.teardown(() => back.close());
    await until('the calls to return', async () => (await caller.shares(6))['200 back'] === 6);
  },
);

t.test('TCP sessions prefer their site too, but not those of another link', { skip }, async (t) => {
  const [a, x] = [await instance(t, named('a')), await instance(t, named('x'))];
  const members = [a.member({ site: 'here' }), x.member({ site: 'there' })];
  const caller = await Caller.start(t, members, { preferSite: true, protocol: 'tcp' });
  const other = caller.link({ isPortSet: true });
  await caller.proxies.add(caller.name, [other], []);
  const reached = async (host: string) => {
    const answers = await Promise.all(Array.from({ length: 8 }, () => caller.call('/', { host })));
    return [...new Set(answers)].sort();
  };
  t.same(await reached(caller.address.host), ['200 a']);
  t.same(await reached(other.host), ['200 a', '200 x']);
});
