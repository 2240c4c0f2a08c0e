import t from 'tap';
import { shop, TestCluster } from './topology.test.support.js';

async function edgesOf({ topology }: TestCluster): Promise<string[]> {
  const { vertices, edges } = await topology.view();
  const names = new Map(vertices.map(({ id, name }) => [id, name]));
  return edges.map(
    ({ from, to, kind, traffic }) =>
      `${names.get(from)} > ${names.get(to)} ${kind} ${traffic?.requests ?? '?'}`,
  );
}

async function totalOf({ topology }: TestCluster, filter: object = {}): Promise<number | undefined> {
  return (await topology.traffic({ by: 'all', entryOnly: true, ...filter })).groups[0]?.total.requests;
}

t.test('edges have the figures of access logs, and none where nothing measures', async (t) => {
  const cluster = await TestCluster.open(t, shop);
  await cluster.log('lb', 'n1', 90, { backend: '10.0.0.2:8080', seconds: 0.01 });
  await cluster.log('lb', 'n1', 10, { backend: '10.0.0.3:8080', seconds: 1 });
  t.same(await edgesOf(cluster), [
    'docs.example > lb http 0',
    'shop.example > lb http 100',
    'lb > shop http 100',
    'lb > docs http 0',
    'shop > db needs ?',
  ]);
  const { vertices, edges } = await cluster.topology.view();
  t.same([edges[2]?.traffic?.p50?.toFixed(2), edges[2]?.traffic?.p95?.toFixed(1)], ['0.01', '1.0']);
  t.same(
    vertices.map(({ kind }) => kind),
    ['entry', 'entry', 'database', 'service', 'balancer', 'service'],
  );
  t.ok(vertices.every(({ health }) => health === 'healthy'));
  t.match((await cluster.topology.traffic({ by: 'backend' })).groups[1], {
    name: '10.0.0.3:8080',
    service: 'shop',
    node: 'n3',
  });
  await cluster.log('lb', 'n1', 50, { backend: 'other' });
  t.same(
    (await edgesOf(cluster)).slice(2, 4),
    ['lb > shop http 100', 'lb > docs http ?'],
    'past the limit of names',
  );
});

t.test("a host name without a working backend doesn't look idle", async (t) => {
  const cluster = await TestCluster.open(t, shop);
  cluster.report('shop', 'n2 n3', { health: 'unhealthy' });
  await cluster.log('lb', 'n1', 30, { failed: true });
  await cluster.log('lb', 'n1', 5, { backend: '10.0.0.2:8081' });
  t.same((await edgesOf(cluster)).slice(0, 2), ['docs.example > lb http 5', 'shop.example > lb http ?']);
});

t.test('splits, logins, TCP, gateways, tunnels and outside servers are on the map', async (t) => {
  const cluster = await TestCluster.open(
    t,
    `
  lb:
    blueprint: haproxy
    nodes: [n1]
    params:
      backends:
        gw: { service: gw, port: 8080 }
        old: { servers: [{ address: "old.example:81" }] }
        sso: { service: sso, port: 4180 }
        cache: { service: cache, port: 6379 }
      sites:
        - { hosts: [a.example], split: { gw: 90, old: 10 }, login: { backend: sso } }
        - { hosts: [b.example], backend: gw }
      tcp: [{ listenPort: 6380, backend: cache }]
  gw: { blueprint: krakend, nodes: [n2], params: { hosts: ["http://10.0.0.3:3000"] } }
  api:
    blueprint: app
    nodes: [n3]
    params:
      port: 3000
      environment:
        CACHE: "redis://127.0.0.1:16379"
        DB: "postgres://api:123/hidden@db.example/api"
        PUBLIC_URL: "http://10.0.0.1"
        HELP: "https://help.example"
  tunnel: { blueprint: redis-client, nodes: [n3], params: { service: cache } }
  cache: { blueprint: redis, nodes: [n4] }
  sso: { blueprint: oauth2-proxy, nodes: [n1], params: { keycloak: id } }
  id: { blueprint: keycloak, nodes: [n5], params: { realms: { a: { directory: { service: ldap } } } } }
  ldap: { blueprint: openldap, nodes: [n6] }
`,
  );
  await cluster.log('lb', 'n1', 7, { backend: '192.0.2.1:81' });
  await cluster.log('gw', 'n2', 5);
  t.same(await edgesOf(cluster), [
    'a.example > lb http ?',
    'b.example > lb http ?',
    'TCP port 6380 > lb tcp ?',
    'api > tunnel needs ?',
    'api > db.example:5432 needs ?',
    'gw > api http ?',
    'id > ldap needs ?',
    'lb > gw http 0',
    'lb > old.example:81 http 7',
    'lb > sso auth ?',
    'lb > cache tcp ?',
    'sso > id needs ?',
    'tunnel > cache needs ?',
  ]);
  t.notMatch(JSON.stringify(await cluster.topology.view()), /hidden/);
  await cluster.log('lb', 'n1', 30, { backend: '192.0.2.1:81', failed: true });
  t.same(await cluster.causes(), ['Outside backend 192.0.2.1:81 of lb answers with errors']);
});

t.test('a total counts a request once', async (t) => {
  const cluster = await TestCluster.open(
    t,
    `
  outer: { blueprint: haproxy, nodes: [n1], params: { service: inner } }
  inner: { blueprint: nginx-lb, nodes: [n2], params: { service: web } }
  web: { blueprint: nginx, nodes: [n3] }
  alone: { blueprint: nginx, nodes: [n3], params: { port: 81 } }
`,
  );
  t.equal(await totalOf(cluster), 0);
  await cluster.log('web', 'n3', 101);
  t.equal(await totalOf(cluster), 101, 'behind idle load balancers');
  await cluster.log('inner', 'n2', 100);
  await cluster.log('outer', 'n1', 100);
  await cluster.log('alone', 'n3', 10);
  await cluster.log('removed', 'n4', 5);
  t.equal(await totalOf(cluster), 115);
  t.equal(await totalOf(cluster, { node: 'n3' }), 111);
  t.equal(await totalOf(cluster, { entryOnly: false }), 316);
  const scoped = await cluster.topology.traffic({ entryOnly: true }, cluster.scope({ services: ['web'] }));
  t.same(
    scoped.groups.map(({ name }) => name),
    ['web'],
  );
  await cluster.log('web', 'n3', 1, { backend: '10.0.0.1:80' });
  t.equal(await totalOf(cluster), 117, 'in a cycle that only the traffic shows, the busiest counts');
});

t.test('a scope shows nothing of other services and locations', async (t) => {
  const cluster = await TestCluster.open(t, shop);
  t.same(await cluster.causes({ sites: ['berlin'] }), [], 'the primary is elsewhere');
  await cluster.log('lb', 'n1', 50, { backend: '10.0.0.2:8080', failed: true });
  cluster.report('db', 'n4 n5 n6', { health: 'unhealthy' });
  const text = async (scope: object) => JSON.stringify(await cluster.topology.view(cluster.scope(scope)));
  t.notMatch(await text({ services: ['shop'] }), /\b(lb|db|docs|n1|n4|requests)\b/);
  t.notMatch(await text({ services: ['db'] }), /shop|\blb/);
  t.notMatch(await text({ sites: ['paris'] }), /shop|n5/);
  t.notMatch(
    JSON.stringify(await cluster.topology.traffic({ by: 'backend' }, cluster.scope({ services: ['lb'] }))),
    /shop|n2/,
  );
});

t.test('of many instances, those with problems are listed', async (t) => {
  const cluster = await TestCluster.open(t, ' { web: { blueprint: nginx, nodes: all } }', 500);
  cluster.report('web', 'n499', { health: 'unhealthy' });
  cluster.change('n500', { connected: false, status: 'unreachable' });
  t.match((await cluster.topology.view()).vertices[0], {
    counts: { healthy: 498, failing: 1, unknown: 1 },
    instances: { length: 12, 10: { node: 'n499' }, 11: { node: 'n500' } },
  });
});

t.test("a gateway's outside servers get its counters, unless they share a URL pattern", async (t) => {
  const cluster = await TestCluster.open(
    t,
    `
  gw:
    blueprint: krakend
    nodes: [n1]
    params:
      hosts: ["https://orders.example"]
      endpoints:
        - { path: "/a/{id}", backends: [{ urlPattern: "/orders/{id}" }, { urlPattern: /open.json }] }
        - { path: /b, backends: [{ urlPattern: /, hosts: ["http://b.example"] }] }
        - { path: /c, backends: [{ urlPattern: /, hosts: ["http://c.example"] }] }
`,
  );
  for (const [pattern, requests] of Object.entries({ '/orders/{{.Id}}': 70, '/open.json': 30, '/': 9 })) {
    cluster.metrics[`service.gw.backend.${pattern}.requests_total`] = requests;
    cluster.metrics[`service.gw.backend.${pattern}.errors_total`] = 1;
  }
  t.same((await edgesOf(cluster)).filter((edge) => edge.startsWith('gw')).sort(), [
    'gw > b.example:80 http ?',
    'gw > c.example:80 http ?',
    'gw > orders.example:443 http 100',
  ]);
  const { vertices } = await cluster.topology.view();
  t.match(
    vertices.find(({ name }) => name === 'orders.example:443'),
    { traffic: { perSecond: 2, errorRate: 0.02 } },
  );
});
