import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { Protected, protecting } from './protected.test.support.js';

const skip = needs('haproxy', 'nginx');
const served = '200 served';
const over = (limit: string): string => `429 too many requests: over the limit ${limit}`;
const many = (client: (index: number) => string, count = 40): string[] =>
  Array.from({ length: count }, (_, index) => client(index + 1));
const rates = { client: { requestsPerSecond: 1, burst: 4 }, network: { requestsPerSecond: 1, burst: 15 } };
const connections = { client: { connections: 2 }, network: { connections: 3 } };

/** Sends `start`, then one byte per second. Returns what arrived before the server closed the connection. */
function trickle(socket: Socket, start: string): Promise<string> {
  let received = '';
  socket.setEncoding('utf8').write(start);
  const timer = setInterval(() => socket.write('a'), 1000);
  socket.on('data', (chunk: string) => {
    received += chunk;
  });
  return new Promise((resolve) =>
    socket.on('close', () => {
      clearInterval(timer);
      resolve(received);
    }),
  );
}

/** Two requests in progress from the first client, then one from its neighbor. Returns the answers to further ones. */
async function crowd(edge: Protected, network: string): Promise<string[]> {
  const held = [edge.ask(`${network}.1`, '/held'), edge.ask(`${network}.1`, '/held')];
  await until('two held requests', () => edge.held.length === 2);
  const answers = await edge.answers([`${network}.1`]);
  held.push(edge.ask(`${network}.2`, '/held'));
  await until('three held requests', () => edge.held.length === 3);
  answers.push(...(await edge.answers([`${network}.3`])));
  for (const response of edge.held.splice(0)) response.end();
  await Promise.all(held);
  return answers;
}

t.jobs = protecting.length;
for (const [index, blueprint] of protecting.entries()) {
  t.test(blueprint, { skip }, async (t) => {
    const edge = await Protected.start(t, blueprint, `127.47.0.${index + 1}`);
    const isHaproxy = blueprint === 'haproxy';

    await t.test('by default it refuses nobody, and reports whom it would refuse', async (t) => {
      await edge.apply(rates);
      t.same(await edge.answers(many(() => '192.0.2.1')), [served]);
      t.same(await edge.answers(many((n) => `198.51.100.${n}`)), [served]);
      await edge.apply({ ...connections, maxHeaderSize: '1k' });
      t.same(await crowd(edge, '203.0.113'), [served, served]);
      t.match(await edge.ask('192.0.2.2', '/', { cookie: 'a'.repeat(28_000) }), { status: 200 });
      await until('the last request in the log', () =>
        edge.logged().some((line) => line['client'] === '192.0.2.2'),
      );
      const rows = await edge.host.converger.serviceReport('edge', 'limits');
      t.match(rows[0], { client: '192.0.2.1', limit: 'client-rate', refused: 0 });
      const limits = ['client-rate', 'network-rate', 'client-connections', 'network-connections'];
      t.same(
        new Set(rows.map((row) => row['limit'])),
        new Set([...limits, ...(isHaproxy ? ['header-size'] : [])]),
      );
    });

    await t.test('it limits the rate of each client and network', async (t) => {
      await edge.apply(
        { ...rates, mode: 'enforce', allow: ['10.1.0.0/16', '127.47.9.0/24'] },
        blueprint === 'nginx' ? {} : { readyPath: '/readyz' },
      );
      const expected: [string, (n: number) => string, string | undefined][] = [
        ['a direct client', () => '127.47.1.1', 'client-rate'],
        ['a client behind a proxy', () => '10.2.0.1', 'client-rate'],
        ['a /24', (n) => `10.3.0.${n}`, 'network-rate'],
        ['a /64', (n) => `2001:db8:1:1::${n}`, 'client-rate'],
        ['a /48', (n) => `2001:db8:2:${n}::1`, 'network-rate'],
        ['many /48', (n) => `2001:db8:1${n}::1`, undefined],
        ['IPv4 addresses written as IPv6', (n) => `::ffff:10.4.${n}.1`, undefined],
        ['an allowed client behind a proxy', () => '10.1.0.1', undefined],
        ['an allowed direct client', () => '127.47.9.1', undefined],
        ['the proxy itself', () => '127.0.0.1', undefined],
      ];
      for (const [who, client, limit] of expected)
        t.same(await edge.answers(many(client)), limit ? [served, over(limit)] : [served], who);
      t.same(await edge.answers(['10.2.0.2']), [served], "refused requests don't count for the network");
      t.same(
        await edge.answers(
          many(() => '10.2.0.1'),
          '/.shoal/health',
        ),
        ['200 ok'],
      );
      if (blueprint !== 'nginx')
        t.same(
          await edge.answers(
            many(() => '10.2.0.1'),
            '/readyz',
          ),
          ['200 ok'],
        );
      const forged = await Promise.all(
        many((n) => `10.5.${n}.1`).map((name) => edge.ask('127.47.2.1', '/', { 'x-forwarded-for': name })),
      );
      t.match(
        forged.find(({ status }) => status === 429)?.headers,
        { 'retry-after': '1' },
        "a client can't rename itself",
      );
      await until('the client to be served again', async () => (await edge.ask('10.2.0.1')).status === 200);
    });

    await t.test('it limits connections, and the size of headers', async (t) => {
      await edge.apply({ ...connections, mode: 'enforce', maxHeaderSize: '4k' });
      for (const network of ['10.6.0', '127.47.3'])
        t.same(
          await crowd(edge, network),
          [over('client-connections'), over('network-connections')],
          network,
        );
      t.match(await edge.ask('10.7.0.1', '/', { cookie: 'a'.repeat(3000) }), { status: 200 });
      const refusal = isHaproxy
        ? { status: 431, body: 'the URL and headers are larger than 4k' }
        : { status: 400, body: 'Request Header Or Cookie Too Large' };
      t.match(await edge.ask('10.7.0.1', '/', { cookie: 'a'.repeat(6000) }), refusal, 'one header');
      const headers = Object.fromEntries(many((n) => `x-${n}`).map((name) => [name, 'a'.repeat(300)]));
      t.match(await edge.ask('10.7.0.1', '/', headers), refusal, 'many headers');
      if (!isHaproxy) return;
      const silent = many(() => '127.47.4.1', 6).map((from) => edge.connect(from).resume());
      await until('silent connections to be closed', () => silent.filter(({ closed }) => closed).length >= 2);
      for (const socket of silent) socket.destroy();
    });

    await t.test('it ends a request that comes at one byte per second', async (t) => {
      // nginx only limits the time between two parts of a body.
      await edge.apply({
        mode: 'enforce',
        headerTimeout: '2500ms',
        bodyTimeout: isHaproxy ? '2500ms' : '500ms',
      });
      const starts = [
        'GET / HTTP/1.1\r\nHost: a\r\nX-Slow: ',
        'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 900\r\n\r\n',
      ];
      const answers = await Promise.all(starts.map((start) => trickle(edge.connect('127.47.5.1'), start)));
      for (const answer of answers) t.match(answer, isHaproxy ? /^HTTP\/1.1 408 / : /^$/);
      await until(
        'both in the log',
        () => edge.logged().filter(({ status }) => status === '408').length === 2,
      );
    });

    await t.test("the license's limit stays in force, and is logged apart", async (t) => {
      edge.host.lease = { tier: 'free', limits: { requestsPerSecond: 2 } };
      const license = /^429 too many requests: limit of 2 requests\/s/;
      await edge.apply(rates);
      t.match(await edge.answers(many(() => '10.8.0.1', 80)), [served, license], 'in a dry run');
      edge.host.lease = { tier: 'free', limits: { requestsPerSecond: 10 } };
      await edge.apply({ ...rates, mode: 'enforce' });
      t.same(await edge.answers(many(() => '10.9.0.1')), [served, over('client-rate')]);
      const replies = await Promise.all(many((n) => `10.10.${n}.1`, 200).map((client) => edge.ask(client)));
      t.match(replies.find(({ status }) => status === 429)?.body, 'limit of 10 requests/s');
      const refusal = (network: string) =>
        until('a refusal in the log', () =>
          edge.logged().find(({ client, status }) => client?.startsWith(network) && status === '429'),
        );
      t.match(await refusal('10.9.'), { exceeded: 'client-rate', refused: /^-?$/ });
      t.match(await refusal('10.10.'), { exceeded: /^-?$/, refused: 'limit' });
      edge.host.lease = { tier: 'enterprise', limits: {} };
    });

    await t.test('it can be switched off', async (t) => {
      await edge.apply({ ...rates, mode: 'off' });
      t.same(await edge.answers(many(() => '10.11.0.1')), [served]);
      t.notOk(edge.logged().some(({ client, exceeded }) => client === '10.11.0.1' && exceeded));
    });

    if (isHaproxy) {
      await t.test('limits in extraConfig keep working', async (t) => {
        const extraConfig = `stick-table type ip size 1k store http_req_cnt
          http-request track-sc0 src
          http-request return status 403 if { sc0_http_req_cnt gt 3 }`;
        await edge.apply({}, { extraConfig });
        t.same(await edge.answers(many(() => '127.47.6.1', 5)), [served, '403 ']);
      });
    } else {
      await t.test('by default, serverName keeps its captures', async (t) => {
        const extraConfig = 'location = /name { return 200 $1; }';
        await edge.apply({}, { serverName: '~^(.+)[.]test$', extraConfig });
        t.match(await edge.ask('10.12.0.1', '/name', { host: 'shop.test' }), { body: 'shop' });
      });

      await t.test('locations in extraConfig keep their captures, and nginx warns of nothing', async (t) => {
        const extraConfig = `location ~ ^/own/(.*)$ { proxy_pass http://127.47.0.${index + 1}:8080/$1; }`;
        await edge.apply({}, { extraConfig });
        t.same(await edge.answers(['10.12.0.1'], '/own/.shoal/health'), ['200 ok']);
        t.notMatch(
          readFileSync(join(edge.host.dataDir, 'services/edge/error.log'), 'utf8'),
          /\[(warn|emerg)\]/,
        );
      });
    }
  });
}
