import type { Scope } from '@shoal/common';
import t, { type Test } from 'tap';
import { backendsOf } from '../status/service-backends.js';
import { TestCluster } from './topology.test.support.js';

const via = (service: string, more = '') => `{ address: ${service}, via: proxy${more} }`;
const app = (nodes: string, port: number, environment = '') =>
  `{ blueprint: app, nodes: [${nodes}], params: { port: ${port}, environment: { ${environment} } } }`;

const chain = `
  lb:
    blueprint: haproxy
    nodes: [n1]
    params: { backends: { shop: { service: shop, port: 8080 } }, sites: [{ hosts: [shop.example], backend: shop }] }
  shop: ${app('n2', 8080, `API: ${via('api')}, CACHE: ${via('cache')}, MAIL: ${via('mail', ', protocol: tcp')}`)}
  api: ${app('n3, n4', 8081, `STOCK: ${via('stock')}`)}
  stock: ${app('n5', 8082)}
  cache: ${app('n6', 6379)}
  mail: ${app('n6', 2525)}
  jobs: ${app('n6', 8083, `API: ${via('api')}, SITE: ${via('lb')}`)}
`;
const toApi = (host: number) => ({ call: 'api', backend: `10.0.0.${host}:8081` });

function test(name: string, run: (cluster: TestCluster, t: Test) => Promise<void>, services = chain): void {
  t.test(name, async (t) => run(await TestCluster.open(t, services), t));
}

async function passRequests(cluster: TestCluster): Promise<void> {
  await cluster.log('lb', 'n1', 100, { backend: '10.0.0.2:8080' });
  for (const host of [3, 4]) {
    await cluster.log('shop', 'n2', 100, { ...toApi(host), seconds: 0.2 });
    await cluster.log('api', `n${host}`, 100);
    await cluster.log('api', `n${host}`, 30, { call: 'stock', backend: '10.0.0.5:8082' });
  }
  await cluster.log('shop', 'n2', 7, { connection: 'cache' });
}

async function linksOf(cluster: TestCluster, by: 'call' | 'connection', filter: object = {}, scope?: Scope) {
  const { groups } = await cluster.topology.traffic({ by, ...filter }, scope && cluster.scope(scope));
  return groups.map(({ caller, service, total }) => `${caller} > ${service} ${total.requests}`);
}

async function totalOf({ topology }: TestCluster, filter: object = {}): Promise<number | undefined> {
  return (await topology.traffic({ by: 'all', entryOnly: true, ...filter })).groups[0]?.total.requests;
}

test('each link has its calls or connections, and a caller is no gateway', async (cluster, t) => {
  await passRequests(cluster);
  await cluster.log('shop', 'n2', 1, { call: 'api', failed: true });
  const { vertices, edges } = await cluster.topology.view();
  t.same(
    edges.map(({ from, to, kind, traffic, connections }) =>
      [from, to, kind, traffic?.requests, connections?.requests].join(' ').replaceAll('service:', '').trim(),
    ),
    [
      'entry:lb:shop.example lb http 100',
      'api stock http 60',
      'jobs api http 0',
      'jobs lb http 0',
      'lb shop http 100',
      'shop api http 201',
      'shop cache tcp  7',
      'shop mail tcp  0',
    ],
  );
  t.match(edges[5]?.traffic, { errors: 1 }, 'a call that found no instance');
  t.equal(edges[5]?.traffic?.p95?.toFixed(1), '0.2');
  t.same(
    vertices.map(({ name, kind, traffic }) => `${name} ${kind} ${traffic?.requests ?? '?'}`),
    [
      'shop.example entry 100',
      'api service 200',
      'cache service ?',
      'jobs service ?',
      'lb balancer 100',
      'mail service ?',
      'shop service 100',
      'stock service 60',
    ],
  );
});

test('links can be selected by either service, and by the place of the caller', async (cluster, t) => {
  await passRequests(cluster);
  t.same(await linksOf(cluster, 'call', { service: 'api' }), ['shop > api 200', 'api > stock 60']);
  t.same(await linksOf(cluster, 'call', { service: 'stock' }), ['api > stock 60']);
  t.same(await linksOf(cluster, 'call', { node: 'n3' }), ['api > stock 30']);
  t.same(await linksOf(cluster, 'call', { site: 'paris, rue / 1' }), ['shop > api 200', 'api > stock 60']);
  t.same(await linksOf(cluster, 'call', { site: 'berlin' }), []);
  t.same(await linksOf(cluster, 'connection'), ['shop > cache 7']);
  const { groups } = await cluster.topology.traffic({ by: 'backend', service: 'api' });
  t.match(groups, [{ service: 'stock', node: 'n5', total: { requests: 60 } }]);
});

test('a link is in the scope of its caller', async (cluster, t) => {
  await passRequests(cluster);
  const scope = { services: ['api', 'stock'] };
  t.same(await linksOf(cluster, 'call', { service: 'api' }, scope), ['api > stock 60']);
  t.same(await linksOf(cluster, 'connection', {}, scope), []);
  t.same(await linksOf(cluster, 'call', {}, { services: ['stock'] }), []);
  const { edges } = await cluster.topology.view(cluster.scope(scope));
  t.same(
    edges.map(({ to, traffic }) => [to, traffic?.requests]),
    [['service:stock', 60]],
  );
});

test('totals count a request once, whoever calls', async (cluster, t) => {
  await cluster.log('jobs', 'n6', 5000, toApi(3));
  await cluster.log('api', 'n3', 5050);
  t.equal(await totalOf(cluster), 0, 'calls and health checks are no requests of clients');
  t.equal(await totalOf(cluster, { service: 'api' }), 5050);
  await passRequests(cluster);
  await cluster.log('jobs', 'n6', 2, { call: 'lb', backend: '10.0.0.1:80' });
  t.equal(await totalOf(cluster), 100, 'a few calls do not hide the load balancer');
  const { groups } = await cluster.topology.traffic({});
  t.same(
    groups.map(({ name }) => name),
    ['api', 'lb'],
  );
  await cluster.log('api', 'n3', 20_000);
  t.equal(await totalOf(cluster), 25_350, 'nor a service that clients use directly');
});

test('the called instance is blamed, also if no service has an access log', async (cluster, t) => {
  await cluster.log('shop', 'n2', 30, toApi(3));
  await cluster.log('shop', 'n2', 30, { ...toApi(4), failed: true });
  t.same(await cluster.causes(), ['Service api answers with errors on n4']);
  await cluster.log('lb', 'n1', 30, { backend: '10.0.0.2:8080', failed: true });
  await cluster.log('api', 'n4', 30, { call: 'stock', backend: '10.0.0.5:8082', failed: true });
  t.same(await cluster.causes(), ['Service stock answers with errors on n5']);
});

test("a link's errors are found among the good calls of another caller", async (cluster, t) => {
  await cluster.log('shop', 'n2', 5000, toApi(3));
  await cluster.log('shop', 'n2', 1, { ...toApi(3), failed: true });
  await cluster.log('jobs', 'n6', 30, { ...toApi(3), failed: true });
  const { faults } = await cluster.topology.view();
  t.match(faults, [
    { notice: { text: /api answers with errors on n3.*100 ?% of the calls from jobs fail/ } },
  ]);
});

test('calls and connections that reach no instance blame the called service', async (cluster, t) => {
  await cluster.log('lb', 'n1', 30, { backend: '10.0.0.2:8080', failed: true });
  await cluster.log('shop', 'n2', 30, { call: 'api', failed: true });
  await cluster.log('shop', 'n2', 30, { connection: 'cache', failed: true });
  t.same((await cluster.causes()).sort(), [
    'Service api is unreachable for shop on all its nodes',
    'Service cache is unreachable for shop on n6',
  ]);
});

test('a called service that runs nowhere is the cause', async (cluster, t) => {
  cluster.change('n5', { services: [] });
  await cluster.log('api', 'n3', 30, { call: 'stock', failed: true });
  t.same(await cluster.causes(), ['Service stock runs on no node']);
});

test("a caller that is unhealthy because of the called service isn't blamed", async (cluster, t) => {
  cluster.report('stock', 'n5', { health: 'unhealthy' });
  cluster.report('api', 'n3 n4', { health: 'unhealthy' });
  t.same(await cluster.causes(), ['Service stock is unhealthy on n5']);
});

test("a called service has its callers' figures for each instance", async (cluster, t) => {
  await passRequests(cluster);
  const sources = { ...cluster.content, nodes: [...cluster.nodes.values()], metrics: [] };
  const backends = backendsOf({ ...sources, traffic: cluster.traffic.recent(60_000) });
  t.same(
    backends
      .filter(({ services }) => services.includes('api'))
      .map(({ balancer, node, traffic }) => [balancer, node, traffic.requests]),
    [
      ['shop', 'n3', 100],
      ['shop', 'n4', 100],
    ],
  );
});

const pair = `
  a: ${app('n1', 8080, `B: ${via('b')}`)}
  b: ${app('n2', 8080, `A: ${via('a')}`)}
`;

for (const [bad, badHost, other, otherHost] of [
  ['a', 1, 'b', 2],
  ['b', 2, 'a', 1],
] as const) {
  test(
    `of two services that call each other, ${bad} is blamed if more of its calls fail`,
    async (cluster, t) => {
      await cluster.log(other, `n${otherHost}`, 30, {
        call: bad,
        backend: `10.0.0.${badHost}:8080`,
        failed: true,
      });
      for (const failed of [true, false])
        await cluster.log(bad, `n${badHost}`, 30, {
          call: other,
          backend: `10.0.0.${otherHost}:8080`,
          failed,
        });
      const { faults } = await cluster.topology.view();
      t.match(faults, [{ vertices: [`service:${bad}`], affected: [`service:${other}`] }]);
      t.equal(faults.length, 1);
    },
    pair,
  );
}
