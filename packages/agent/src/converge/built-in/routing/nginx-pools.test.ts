import { readFileSync, rmSync } from 'node:fs';
import { Agent } from 'node:http';
import { createServer } from 'node:http2';
import { join } from 'node:path';
import { type MemberView, type Params, surgeTag } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { phaseTag } from '../../../membership/release-tags.js';
import { manifest, serving, setMembers } from '../balancers.test.support.js';
import { application, certificateFile, Edge, listen } from './edge.test.support.js';

const skip = needs('nginx');
const hostOf = (name: string): string => `127.41.187.${name.charCodeAt(0)}`;
const pool = { service: 'gateway', port: 18400 };
const params = {
  ...pool,
  paths: [{ ...pool, path: '/api', rewrite: '/' }],
  backends: {
    shop: pool,
    sticky: { ...pool, sticky: 'cookie' },
    mirrored: { ...pool, mirror: { backend: 'shop' } },
  },
  sites: [
    { hosts: ['shop'], backend: 'shop' },
    { hosts: ['sticky'], backend: 'sticky' },
    { hosts: ['checked'], backend: 'mirrored', forwardAuth: { backend: 'shop', path: '/check' } },
  ],
  extraConfig: 'open_file_cache max=99; add_header Connection-Id $pid-$connection;',
};

/** Each letter is a node. */
function nodes(names: string, drained = '', tags = {}): MemberView[] {
  return [...names].map((name) => {
    const node = serving(name, hostOf(name), 'gateway:h', drained.includes(name) ? 'gateway' : '');
    return { ...node, tags: { ...node.tags, ...tags } };
  });
}

/** Only the nodes a, b and c listen, and a second copy on a. */
async function start(t: Test, names: string, own: Params = {}) {
  const received = await Promise.all([
    ...[...'abc'].map((name) => application(t, name, [hostOf(name), 18400])),
    application(t, 'copy', [hostOf('a'), 18401]),
  ]);
  const edge = await Edge.start(t, 'nginx-lb', '127.41.187.9', nodes(names));
  await edge.apply({ ...params, ...own });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.teardown(() => agent.destroy());
  const connection = async () => (await edge.ask('http://shop/', { agent })).headers['connection-id'];
  return {
    edge,
    connection,
    directory: join(edge.host.dataDir, 'services/lb'),
    follow: (members: MemberView[]) => setMembers(edge.host, members, edge.address),
    /** Who gets any kind of request, including those of the mirror and the checker. */
    async reached(): Promise<string> {
      for (const requests of received) requests.length = 0;
      for (const url of ['checked/', 'other/', 'other/api/x', 'shop/', 'sticky/'])
        for (const accept of ['*/*', 'text/event-stream'])
          await edge.shares(`http://${url}`, 4, { agent, headers: { accept } });
      return [...new Set(received.flat().map(({ by }) => by))].join('');
    },
  };
}

t.test("drains keep the clients' connections, retries and the pools' names", { skip }, async (t) => {
  const { follow, reached, connection, directory } = await start(t, 'abcd');
  const first = await connection();
  t.match(first, /^\d+-\d+$/);
  for (const [drained, expected] of Object.entries({ a: 'bc', bc: 'a', abcd: 'abc', cd: 'ab', '': 'abc' })) {
    await follow(nodes('abcd', drained));
    t.equal(await reached(), expected, `drained: ${drained}`);
  }
  t.equal(await connection(), first);
  const logged = readFileSync(join(directory, 'access.log'), 'utf8').match(/(?<="pool":")[^"]*/g);
  t.same([...new Set(logged)].sort(), ['gateway_18400', 'mirrored_pool', 'shop_pool', 'sticky_pool']);
  t.notMatch(readFileSync(join(directory, 'error.log'), 'utf8'), /realpath|uninitialized/);
});

t.test('it starts before any node runs the service', { skip }, async (t) => {
  const { edge } = await start(t, '');
  for (const host of ['shop', 'other']) t.equal((await edge.ask(`http://${host}/`)).status, 503);
});

t.test('a drain only moves the sticky clients of the drained node', { skip }, async (t) => {
  const { edge, follow } = await start(t, 'abc');
  const nodeOf = async (client: number) =>
    (await edge.received('http://sticky/', { headers: { cookie: `shoal_sticky=${client}` } })).by;
  const all = async () => (await Promise.all(Array.from({ length: 30 }, (_, at) => nodeOf(at)))).join('');
  const before = await all();
  await follow(nodes('abc', 'a'));
  t.match(await all(), new RegExp(before.replaceAll('a', '[bc]')));
});

t.test("a hold and a second copy keep the clients' connections", { skip }, async (t) => {
  const { edge, follow, reached, connection } = await start(t, 'a');
  const questions = await application(t, 'agent', [edge.address, 9899]);
  const first = await connection();
  await follow(nodes('a', 'a', surgeTag(new Map([['gateway', { port: 18401, replaces: 18400 }]]))));
  t.equal(await reached(), 'copy');
  t.equal(questions.length, 0);
  await follow(nodes('a', '', phaseTag(new Map([['gateway', 'restarting']]), 1)));
  t.equal(await reached(), 'a');
  t.equal(questions.length, 40, 'the agent is asked once about each request');
  await follow(nodes('a'));
  t.equal(await connection(), first);
  t.equal(questions.length, 40);
});

t.test('backends with TLS or gRPC follow drains', { skip: needs('nginx', 'openssl') }, async (t) => {
  const ca = certificateFile(t, 'inner');
  for (const by of 'ab') {
    await application(t, by, [hostOf(by), 18402], { cert: readFileSync(ca), key: readFileSync(ca) });
    const grpc = createServer((_, response) => response.end(JSON.stringify({ by })));
    await listen(t, grpc, hostOf(by), 18403);
  }
  const backends = {
    tls: { ...pool, port: 18402, tls: { ca, serverName: 'inner' } },
    grpc: { ...pool, port: 18403 },
  };
  const sites = Object.keys(backends).map((backend) => ({ hosts: [backend], backend }));
  const { edge, follow } = await start(t, 'ab', { port: 18403, backends, sites });
  await follow(nodes('ab', 'a'));
  t.same(await edge.shares('http://tls/', 4), { b: 4 });
  const headers = { 'content-type': 'application/grpc' };
  for (const host of ['grpc', 'other'])
    t.same(await edge.shares(`http://${host}/`, 4, { headers }), { b: 4 });
});

t.test('a drain that has no subset takes effect by a reload', { skip }, async (t) => {
  const { follow, reached } = await start(t, 'abcdefghi');
  await follow(nodes('abcdefghi', 'adefghi'));
  await until('the new workers', async () => (await reached().catch(() => '')) === 'bc');
  await follow(nodes('abc', 'b'));
  await until('the next workers', async () => (await reached().catch(() => '')) === 'ac');
  t.pass();
});

t.test("an operator's own proxy_pass follows drains", { skip }, async (t) => {
  const extraConfig = 'location = /own { proxy_pass http://shop_pool; }';
  const { edge, follow } = await start(t, 'ab', { extraConfig, sites: params.sites.slice(0, 1) });
  await follow(nodes('ab', 'a'));
  await until('the new workers', async () => (await edge.shares('http://shop/own', 6))['b'] === 6);
  t.pass();
});

t.test('without its links, all nodes serve until the next update restores them', { skip }, async (t) => {
  const { follow, reached, directory } = await start(t, 'ab');
  rmSync(join(directory, 'pools'), { recursive: true });
  t.equal(await reached(), 'ab');
  await follow(nodes('ab', 'a'));
  t.equal(await reached(), 'b');
});

t.test('the largest configuration is accepted', { skip }, async (t) => {
  const { edge } = await start(t, 'abc');
  const names = Array.from({ length: 200 }, (_, index) => `b${index}`);
  const sites = names.map((backend, index) => ({
    hosts: [backend],
    backend,
    routes: names
      .slice(0, 2 + (index % 2))
      .map((name) => ({ path: `/${name}`, backend: name, rewrite: '/' })),
  }));
  const backends = Object.fromEntries(names.map((name) => [name, pool]));
  const differences = await edge.host.converger.check(manifest('nginx-lb', 2, { sites, backends }));
  t.same(
    differences.flatMap(({ problem }) => problem ?? []),
    [],
  );
});
