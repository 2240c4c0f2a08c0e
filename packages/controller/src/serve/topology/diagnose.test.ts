import { createNotice, type NoticeCode } from '@shoal/common';
import t, { type Test } from 'tap';
import type { RolloutState } from '../../fleet/rollout/state.js';
import { noRequests } from '../status/service-backends.js';
import { shop, TestCluster } from './topology.test.support.js';

const unhealthy = { health: 'unhealthy', detail: 'timeout', primary: false };
const down = { status: 'down', connected: false, member: 'dead' } as const;
const alert = (code: NoticeCode, name: string) =>
  createNotice({ code, subject: { kind: 'service', name }, text: code });

function test(name: string, run: (cluster: TestCluster, t: Test) => Promise<void>, services = shop): void {
  t.test(name, async (t) => run(await TestCluster.open(t, services), t));
}

async function shopFails(cluster: TestCluster, hosts = [2, 3], count = 30): Promise<void> {
  for (const host of hosts)
    await cluster.log('lb', 'n1', count, { backend: `10.0.0.${host}:8080`, failed: true });
}

function rollOut(cluster: TestCluster, state: object, first: object): void {
  const nodes = [
    { node: 'n2', batch: 1, failure: null, ...first },
    { node: 'n3', batch: 2, failure: null, status: 'pending' },
  ];
  const rollout = {
    services: ['shop'],
    revision: 2,
    from: 1,
    policy: {},
    startedAt: 1,
    endedAt: null,
    nodes,
    ...state,
  } as unknown as RolloutState;
  const others = cluster.rollouts.current.filter(({ revision }) => revision !== rollout.revision);
  cluster.rollouts.current = [...others, rollout];
}

test('a backend is blamed, not its load balancer', async (cluster, t) => {
  await shopFails(cluster, [3]);
  t.same(await cluster.causes(), ['Service shop answers with errors on n3']);
  cluster.metrics = { 'service.lb.server.10.0.0.3:8080.up': 0 };
  t.same(await cluster.causes(), ["Service shop fails its load balancer's check on n3"]);
  t.match((await cluster.topology.view()).faults, [
    { affected: ['entry:lb:shop.example', 'service:lb'], logs: { service: 'shop', node: 'n3' } },
  ]);
  const { explains = () => false } = (await cluster.topology.causes()).faults[0] ?? {};
  t.same(
    [alert('backend-down', 'lb'), alert('errors-high', 'lb'), alert('task-failed', 'shop')].map(explains),
    [true, true, false],
  );
});

test('with little traffic, the instances are judged together', async (cluster, t) => {
  await shopFails(cluster, [2, 3], 10);
  t.same(await cluster.causes(), ['Service shop answers with errors on all its nodes']);
});

test("a backend with too few requests for a judgment is blamed for its load balancer's errors", async (cluster, t) => {
  await cluster.log('lb', 'n1', 30, { backend: '10.0.0.2:8081' });
  await shopFails(cluster, [2], 5);
  t.same(await cluster.causes(), ['Service shop answers with errors on n2']);
});

test('a service that runs nowhere is blamed once requests fail', async (cluster, t) => {
  cluster.change('n2', { services: [] });
  t.same(await cluster.causes(), []);
  await cluster.log('lb', 'n1', 30, { failed: true });
  t.same(await cluster.causes(), ['Service docs runs on no node']);
});

test('a backend on which clients give up is blamed, although it passes its checks', async (cluster, t) => {
  await cluster.log('lb', 'n1', 5, { backend: '10.0.0.2:8080', status: 404 });
  await cluster.log('lb', 'n1', 5, { backend: '10.0.0.3:8080', status: 499, seconds: 5 });
  t.same(await cluster.causes(), ["Service shop doesn't answer on n3"]);
});

test('a slow backend is blamed', async (cluster, t) => {
  cluster.alerts = [alert('latency-high', 'lb')];
  cluster.slow = [null, '10.0.0.2:8081'].map((backend) => ({
    node: 'n1',
    service: 'lb',
    backend,
    figures: noRequests,
  }));
  t.same(await cluster.causes(), ['Service docs is slow on n2']);
});

test('a database is blamed for its clients, until they have had time to recover', async (cluster, t) => {
  await shopFails(cluster);
  cluster.report('db', 'n4', { primary: false });
  t.same(await cluster.causes(), ['Database db has no primary']);
  cluster.report('db', 'n4 n5 n6', unhealthy);
  cluster.report('shop', 'n2 n3', unhealthy);
  t.same(await cluster.causes(), ['Database db is unhealthy on all its nodes']);
  t.same(
    (await cluster.topology.view()).vertices.map(({ health }) => health),
    ['healthy', 'affected', 'failing', 'healthy', 'affected', 'affected'],
  );
  cluster.report('db', 'n4 n5 n6', { stopped: true });
  t.same(await cluster.causes(), ['Database db is stopped']);
  cluster.report('db', 'n4 n5 n6', { stopped: false, health: 'healthy' });
  cluster.report('db', 'n4', { primary: true });
  t.same(await cluster.causes(), ['Database db was interrupted a moment ago']);
  cluster.clock.now += 120_000;
  t.same(await cluster.causes(), ['Service shop is unhealthy on all its nodes']);
});

test('independent faults all show', async (cluster, t) => {
  await shopFails(cluster);
  cluster.report('db', 'n5', unhealthy);
  t.same(
    await cluster.causes(),
    ['Service shop answers with errors on all its nodes', 'Database db is unhealthy on n5'],
    'a replica explains nothing',
  );
  cluster.report('db', 'n4 n6', unhealthy);
  cluster.report('shop', 'n3', unhealthy);
  t.same(await cluster.causes(), [
    'Database db is unhealthy on all its nodes',
    'Service shop is unhealthy on n3',
  ]);
});

test("a primary's lost node explains its replicas and clients", async (cluster, t) => {
  await shopFails(cluster);
  cluster.report('db', 'n5 n6', unhealthy);
  cluster.change('n4', { member: 'dead' });
  t.same(await cluster.causes(), ['Node n4 is unreachable']);
  cluster.change('n4', down);
  t.same(await cluster.causes(), ['Node n4 is down']);
  for (const name of ['n1', 'n2', 'n3']) cluster.change(name, down);
  t.same(await cluster.causes(), ['4 nodes are down: n1, n2, n3 and 1 more']);
});

test('planned work is no fault', async (cluster, t) => {
  cluster.metrics = { 'service.lb.server.10.0.0.3:8080.up': 0 };
  cluster.change('n3', { draining: ['*'], drainAsked: ['*'] });
  cluster.report('db', 'n5', { stopped: true });
  rollOut(cluster, { status: 'running' }, { status: 'offered' });
  cluster.report('shop', 'n2', unhealthy);
  t.same(await cluster.causes(), []);
  t.same((await cluster.topology.view()).vertices.map(({ rollout }) => rollout).filter(Boolean), [
    { offered: 1, pending: 1 },
  ]);
});

test('a bad release is named, also after it was undone', async (cluster, t) => {
  await shopFails(cluster, [2]);
  rollOut(cluster, { status: 'running' }, { status: 'offered' });
  t.same(await cluster.causes(), ['Revision 2 of shop is failing']);
  const failure = { service: 'shop', step: 'gate', message: 'errors', output: '', undone: true };
  rollOut(
    cluster,
    { status: 'failed', undone: true, endedAt: cluster.clock.now },
    { status: 'failed', failure },
  );
  const undone = 'Revision 2 of shop failed and was rolled back';
  t.same(await cluster.causes(), [undone]);
  t.same(await cluster.causes({ services: ['docs'] }), []);
  cluster.clock.now += 120_000;
  await shopFails(cluster, [2]);
  t.same(await cluster.causes(), ['Service shop answers with errors on n2', undone]);
});

test(
  'a release that broke a caller is the cause, although its own answers had no errors',
  async (cluster, t) => {
    await cluster.log('lb', 'n1', 30, { backend: '10.0.0.4:80', failed: true });
    cluster.report('front', 'n5', unhealthy);
    const failAt = (step: string) =>
      rollOut(
        cluster,
        { status: 'failed', undone: true, endedAt: cluster.clock.now },
        { status: 'failed', failure: { service: 'shop', step, message: '', output: '', undone: true } },
      );
    const undone = 'Revision 2 of shop failed and was rolled back';
    failAt('gate');
    t.same(await cluster.causes(), [undone]);
    failAt('health');
    t.equal((await cluster.causes()).length, 2, 'that version answered no caller');
  },
  `
  lb: { blueprint: haproxy, nodes: [n1], params: { service: front, backendPort: 80 } }
  front: { blueprint: app, nodes: [n4, n5], params: { port: 80, environment: { A: { address: gw, via: proxy } } } }
  gw: { blueprint: app, nodes: [n6], params: { port: 80, environment: { A: { address: shop, via: proxy } } } }
  shop: { blueprint: app, nodes: [n2, n3], params: { port: 80 } }
`,
);

test('each failed release stays a cause while other services are rolled out', async (cluster, t) => {
  const fail = (revision: number, service: string) =>
    rollOut(
      cluster,
      { revision, services: [service], status: 'failed', undone: true, endedAt: 1 },
      { status: 'failed', failure: { service, step: 'gate', message: 'errors', output: '', undone: true } },
    );
  fail(2, 'shop');
  fail(3, 'docs');
  rollOut(cluster, { revision: 4, services: ['db'], status: 'running' }, { node: 'n5', status: 'offered' });
  rollOut(
    cluster,
    { revision: 5, services: ['db'], status: 'running', queued: { behind: [4] }, nodes: [] },
    {},
  );
  const shop = 'Revision 2 of shop failed and was rolled back';
  t.same(await cluster.causes(), [shop, 'Revision 3 of docs failed and was rolled back']);
  t.same(await cluster.causes({ services: ['shop'] }), [shop]);
  const { vertices } = await cluster.topology.view();
  t.same(vertices.find(({ name }) => name === 'db')?.rollout, { offered: 1 });
});

test('a release that went bad after its rollout is named', async (cluster, t) => {
  rollOut(
    cluster,
    { revision: 3, from: 2, status: 'succeeded', policy: { isUndo: true } },
    { status: 'succeeded' },
  );
  cluster.rollouts.read = async () =>
    ({ revision: 2, startedAt: 1, watch: { service: 'shop', text: 'errors' } }) as RolloutState;
  t.same(await cluster.causes(), ['Revision 2 of shop failed and was rolled back']);
});

test(
  'a cycle has one cause',
  async (cluster, t) => {
    await cluster.log('a', 'n1', 30, { failed: true });
    await cluster.log('b', 'n2', 30, { failed: true });
    t.equal((await cluster.causes()).length, 1);
    cluster.report('db', 'n4', unhealthy);
    t.same(await cluster.causes(), ['Database db is unhealthy on n4']);
  },
  `
  a: { blueprint: app, nodes: [n1], needs: [db], params: { port: 81, environment: { B: "http://n2:82" } } }
  b: { blueprint: app, nodes: [n2], params: { port: 82, environment: { A: "http://n1:81" } } }
  db: { blueprint: postgresql, nodes: [n4] }
`,
);

test('a server at a loopback address is named with its node', async (cluster, t) => {
  await cluster.log('shop', 'n2', 30, { backend: '127.0.0.1:9000' });
  await cluster.log('shop', 'n3', 30, { backend: '127.0.0.1:9000', failed: true });
  t.same(await cluster.causes(), ['Outside backend 127.0.0.1:9000 on n3 of shop answers with errors']);
});
