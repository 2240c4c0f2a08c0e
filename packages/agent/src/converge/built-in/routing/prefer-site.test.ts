import { createServer, type Server } from 'node:http';
import type { MemberView, Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { type Balancer, balancers, programs, serving, setMembers } from '../balancers.test.support.js';
import { Edge, exchange, listen } from './edge.test.support.js';

t.setTimeout(600_000);
const hostOf = (name: string): string => `127.41.189.${name.charCodeAt(0)}`;
const pool = { service: 'gateway', port: 18400 };
const backends = {
  shop: pool,
  cookie: { ...pool, sticky: 'cookie' },
  ip: { ...pool, sticky: 'ip' },
  weighted: { ...pool, weights: { a: 3 } },
};
const params = {
  ...pool,
  preferSite: true,
  backends,
  sites: Object.keys(backends).map((backend) => ({ hosts: [backend], backend })),
  tcp: [{ listenPort: 8081, backend: 'shop' }],
};

/** Each letter is a node: a, b and c are in the load balancer's site. */
function nodes(names: string, drained = ''): MemberView[] {
  return [...names].map((name) => {
    const node = serving(name, hostOf(name), 'gateway:h', drained.includes(name) ? 'gateway' : '');
    return { ...node, tags: { ...node.tags, site: name < 'x' ? 'here' : 'there' } };
  });
}

async function start(t: Test, balancer: Balancer, names: string, own: Params = {}) {
  const servers = new Map<string, Server>();
  for (const by of 'abcxy') {
    const server = createServer(({ url }, response) => {
      response.writeHead(url === `/unavailable-at/${by}` ? 503 : 200).end(JSON.stringify({ by }));
    });
    servers.set(by, server);
    await listen(t, server, hostOf(by), 18400);
  }
  const edge = await Edge.start(t, balancer, '127.41.189.9', nodes(names));
  await edge.apply({ ...params, ...own });
  /** Who gets requests of any kind, and TCP connections. */
  const reached = async (): Promise<string> => {
    const seen: string[] = [];
    for (const url of ['http://other/', 'http://shop/', 'http://cookie/', 'http://ip/'])
      seen.push(...Object.keys(await edge.shares(url, 6)));
    seen.push(
      ...Object.keys(await edge.shares('http://shop/', 6, { method: 'PUT', body: 'x'.repeat(20_000) })),
    );
    for (let left = 6; left > 0; left--)
      seen.push(
        /"by":"(.)"/.exec(await exchange(edge.connect(8081), 'GET / HTTP/1.0\r\n\r\n', /}/))?.[1] ?? '!',
      );
    return [...new Set(seen)].sort().join('');
  };
  return {
    edge,
    reached,
    /** nginx follows by a reload, after which its old workers answer for a moment. */
    async follow(members: MemberView[], expected: string): Promise<void> {
      await setMembers(edge.host, members, edge.address);
      await until(`requests at ${expected}`, async () => (await reached().catch(String)) === expected);
    },
    kill(killed: string): void {
      for (const name of killed) servers.get(name)?.close().closeAllConnections();
    },
  };
}

for (const balancer of balancers) {
  const skip = needs(...programs[balancer]);

  t.test(
    `${balancer}: traffic stays in its site until too few instances serve there`,
    { skip },
    async (t) => {
      const { edge, reached, follow } = await start(t, balancer, 'abcxy');
      t.equal(await reached(), 'abc');
      t.same(await edge.shares('http://weighted/', 10), { a: 6, b: 2, c: 2 });
      await follow(nodes('abcxy', 'a'), 'bc');
      await follow(nodes('abcxy', 'ab'), 'cxy');
      await follow(nodes('abcxy', 'abcx'), 'y');
      await follow(nodes('abcxy'), 'abc');
      edge.host.lost = nodes('bc');
      await follow(nodes('axy'), 'axy');
      edge.host.lost = [];
      await follow(nodes('abxy', 'b'), 'a');
      const pooled = edge.host.converger.inForce().pools?.['gateway']?.map(({ name }) => name);
      t.same(pooled, ['a', 'x', 'y'], 'a drain waits for backups too');
      await follow(nodes('xy'), 'xy');
      await follow(nodes('ab'), 'ab');
    },
  );

  for (const local of ['a', 'ab'])
    t.test(`${balancer}: no request fails when ${local} die before the gossip knows`, { skip }, async (t) => {
      const { reached, kill } = await start(t, balancer, `${local}xy`);
      t.equal(await reached(), local);
      kill(local);
      t.equal(await reached(), 'xy');
    });

  t.test(
    `${balancer}: what the only local instance can't answer goes to another site`,
    { skip },
    async (t) => {
      const { edge } = await start(t, balancer, 'ax');
      t.same(await edge.shares('http://shop/unavailable-at/a', 4), { x: 4 });
    },
  );

  t.test(`${balancer}: the setting can be turned on and off`, { skip }, async (t) => {
    const { edge, reached } = await start(t, balancer, 'abx', { preferSite: false });
    t.equal(await reached(), 'abx');
    for (const [preferSite, expected] of [
      [true, 'ab'],
      [false, 'abx'],
    ] as const) {
      await edge.apply({ ...params, preferSite });
      await until(`requests at ${expected}`, async () => (await reached().catch(String)) === expected);
    }
  });
}

t.test(
  'haproxy: a sticky client stays with its node in another site',
  { skip: needs('haproxy') },
  async (t) => {
    const { edge, follow } = await start(t, 'haproxy', 'x');
    const [cookie = ''] = String((await edge.ask('http://cookie/')).headers['set-cookie']).split(';');
    await follow(nodes('ax'), 'a');
    t.same(await edge.shares('http://cookie/', 4, { headers: { cookie } }), { x: 4 });
    await follow(nodes('ax', 'x'), 'a');
    t.same(await edge.shares('http://cookie/', 4, { headers: { cookie } }), { a: 4 });
  },
);
