import { createLogger, type SilenceTarget } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { alertCodes } from '../../observe/alerts/alert-codes.js';
import { Alerts } from '../../observe/alerts/alerts.js';
import type { SentAlert } from '../../observe/alerts/delivery/receiver.js';
import { alertDefaults, readAlertSettings } from '../../observe/alerts/settings.js';
import type { AlertEvent } from '../../observe/alerts/timeline.js';
import { Services } from '../status/services.js';
import { shop, TestCluster } from './topology.test.support.js';

const down = { status: 'down', connected: false, member: 'dead' } as const;
const unhealthy = { health: 'unhealthy', detail: 'timeout', primary: false };

/** The real alerts and the real search for causes, with a clock that the test moves. */
async function open(t: Test) {
  const cluster = await TestCluster.open(t, shop);
  const world = {
    sent: [] as SentAlert[],
    events: [] as AlertEvent[],
    silences: [] as SilenceTarget[],
    failing: new Map() as ReadonlyMap<string, readonly string[]>,
    checks: 0,
    isWriting: false,
  };
  const shared = {
    traffic: cluster.traffic,
    stats: {
      query: async () => [],
      latest: () => [{ node: 'n1', at: cluster.clock.now, values: cluster.metrics }],
    },
    now: () => cluster.clock.now,
  };
  const views = () => [...cluster.nodes.values()];
  const store = new MemoryStore();
  const start = async (): Promise<Alerts> => {
    const started: Alerts = new Alerts({
      ...shared,
      alertCodes,
      store,
      settings: readAlertSettings(alertDefaults),
      receivers: [{ name: 'chat', send: async ({ alerts: all }) => void world.sent.push(...all) }],
      cluster: { name: 'shop' },
      console: () => 'https://shoal.example',
      nodes: { views, showFailing: (failing) => Object.assign(world, { failing }) },
      causes: () => {
        cluster.alerts = [...started.notices()];
        return cluster.topology.causes();
      },
      findEvidence: async (_incident, since) => ({
        changes: [{ at: since - 120_000, text: 'Revision 2 changed shop', link: null }],
        newLines: [{ line: 'KeyError for ann@shop.example', count: 9 }],
        undo: 1,
      }),
      conditions: async () => {
        world.checks += 1;
        return [];
      },
      statusNotices: async () => [],
      rollouts: { list: async () => [] },
      silences: () => world.silences,
      timeline: { add: (event) => world.events.push(event) },
      logger: createLogger({ name: 'test', level: 'silent' }),
      isMuted: () => world.isWriting,
      intervalMs: 1,
    });
    await started.start();
    t.teardown(() => started.stop());
    return started;
  };
  const alerts = await start();
  /** Lets time pass. In each ten seconds, each instance of the shop gets 50 requests, of which `failing` fail. */
  const pass = async (seconds: number, failing: Record<string, number> | null = {}): Promise<void> => {
    for (let left = seconds; left > 0; left -= 10) {
      world.isWriting = true;
      cluster.clock.now += 10_000;
      for (const host of failing === null ? [] : [2, 3]) {
        const [backend, errors] = [`10.0.0.${host}:8080`, failing?.[`n${host}`] ?? 0];
        if (errors > 0) await cluster.log('lb', 'n1', errors, { backend, failed: true });
        if (errors < 50) await cluster.log('lb', 'n1', 50 - errors, { backend });
      }
      world.isWriting = false;
      const before = world.checks;
      await until('some checks', () => world.checks > before + 6, { intervalMs: 2 });
    }
  };
  const services = new Services({
    ...shared,
    alerts,
    rollouts: cluster.rollouts,
    nodes: { views, ask: () => ({ serviceReport: () => Promise.reject(new Error('not asked')) }) },
    causes: (scope) => cluster.topology.causes(scope),
  });
  const verdicts = async () =>
    Object.fromEntries((await services.list()).map(({ name, verdict }) => [name, verdict]));
  return { cluster, world, alerts, start, services, pass, verdicts };
}

t.test('a failing backend is the cause everywhere, and its end has the duration and the peak', async (t) => {
  const { cluster, world, alerts, start, services, pass, verdicts } = await open(t);
  await pass(20);
  t.same(await verdicts(), { db: 'healthy', docs: 'healthy', lb: 'healthy', shop: 'healthy' });
  await pass(120, { n3: 50 });
  t.same(await verdicts(), { db: 'healthy', docs: 'healthy', lb: 'affected', shop: 'failing' });
  t.match(await services.get('shop'), {
    serving: { healthy: 1, failing: 1 },
    nodes: [
      { health: 'healthy' },
      { state: 'serving', health: 'failing', reason: '100 % of its requests fail' },
    ],
  });
  const { backends } = await services.get('lb');
  t.same(
    backends.flatMap(({ node, isFailing }) => (isFailing ? node : [])),
    ['n3'],
  );
  t.same([...world.failing], [['n3', ['shop']]]);
  t.equal(world.sent.length, 1);
  t.match(world.sent[0], {
    code: 'errors-high',
    subject: { kind: 'service', name: 'shop' },
    text: /^Service shop answers with errors on n3, since .* UTC\. Visitors get errors: 50 % of the requests to shop.example fail\. On n3: 100 % of its requests fail\. 2 min before: Revision 2 changed shop\. New in its log: KeyError for …$/,
    actions: [
      { code: 'incident' },
      { command: 'shoal revision restore 1 --service shop' },
      { command: 'shoal service restart shop n3' },
      { command: 'shoal logs --service shop --node n3' },
    ],
  });
  t.match(alerts.incidents(), [{ endedAt: null, nodes: ['n3'], consequences: [/^Service lb: /] }]);
  t.same(alerts.incidents(cluster.scope({ services: ['docs'] })), []);
  t.notMatch(JSON.stringify(alerts.incidents(cluster.scope({ services: ['shop'] }))), /\blb\b/);

  await pass(120, { n3: 4 });
  await pass(120);
  const peak = "At the peak, 100 % of its requests failed, and 50 % of the visitors'";
  const [, end] = world.sent;
  t.match(end, { code: 'errors-high', parts: { more: peak } });
  t.equal(world.sent.length, 2);
  t.ok(Math.abs((end?.endedAt ?? 0) - (end?.at ?? 0) - 240_000) <= 20_000, 'without the minute of waiting');
  t.match(world.events, {
    length: 2,
    0: { kind: 'alert', service: 'shop', node: 'n3', link: /^\/incidents\/\w{8}$/ },
    1: {
      kind: 'alert-resolved',
      service: 'shop',
      text: /^Resolved after [34] min: .* on n3\. At the peak, 100 %/,
    },
  });
  t.equal(world.failing.size, 0);

  cluster.clock.now += 7_200_000;
  await pass(10);
  await alerts.stop();
  t.match((await start()).incidents(), [{ peak, endedAt: end?.endedAt }], 'it is kept, also by a restart');
});

t.test('a lost node is one message, and a second one when visitors begin to get errors', async (t) => {
  const { cluster, world, pass } = await open(t);
  cluster.metrics = { 'service.lb.server.10.0.0.3:8080.up': 0 };
  await pass(10, null);
  cluster.change('n3', down);
  await pass(120, null);
  t.match(world.sent, {
    length: 1,
    0: { code: 'node-down', text: /^Node n3 is down, since .* It ran shop/ },
  });
  t.same(world.events, [], 'its first symptom is no event');
  world.silences = [{ node: 'n3' }];
  await pass(20, { n3: 25 });
  t.match(world.sent, { length: 2, 1: { code: 'node-down', text: /Visitors get errors: 25 %/ } });
});

t.test('without its only load balancer, a site is down and has no share of errors', async (t) => {
  const { cluster, world, services, pass } = await open(t);
  await pass(30);
  cluster.change('n1', down);
  await pass(40, null);
  t.match(world.sent, {
    length: 1,
    0: { text: /^Node n1 is down.* Visitors can't use docs.example, shop.example/ },
  });
  const { vertices, edges } = await cluster.topology.view();
  t.same(
    vertices.filter(({ isDown }) => isDown).map(({ name }) => name),
    ['docs.example', 'shop.example'],
  );
  t.same(
    edges.filter(({ traffic }) => traffic),
    [],
  );
  t.match(await services.get('lb'), { verdict: 'down', traffic: { errorRate: null } });
});

t.test('a stop and a drain silence what they cause, until visitors get errors', async (t) => {
  const { cluster, world, pass } = await open(t);
  cluster.report('db', 'n4 n5 n6', { stopped: true });
  cluster.report('shop', 'n2 n3', unhealthy);
  await pass(60);
  t.same(world.sent, []);
  await pass(40, { n2: 50, n3: 50 });
  t.match(world.sent, {
    length: 1,
    0: { subject: { name: 'db' }, text: /^Database db is stopped.* can't use shop/ },
  });

  const other = await open(t);
  other.cluster.change('n3', { ...down, drainAsked: ['*'] });
  await other.pass(60, null);
  t.same(other.world.sent, []);
  other.cluster.change('n1', { ...down, drainAsked: ['*'] });
  await other.pass(40, null);
  t.match(other.world.sent.at(0), { code: 'node-down', severity: 'critical', text: /^Node n1 .* can't use/ });
});

t.test('a second fault behind the same load balancer is sent too', async (t) => {
  const { cluster, world, pass } = await open(t);
  await pass(40, { n3: 50 });
  cluster.report('docs', 'n2', unhealthy);
  await pass(40, { n3: 50 });
  t.same(
    world.sent.map(({ parts }) => parts?.what),
    ['Service shop answers with errors on n3', 'Service docs is unhealthy on n2'],
  );
});

t.test("an agent that isn't connected makes no service healthy", async (t) => {
  const { cluster, verdicts } = await open(t);
  cluster.change('n2', { status: 'unreachable', connected: false });
  cluster.report('db', 'n4 n5 n6', { stopped: true });
  t.match(await verdicts(), { db: 'stopped', docs: 'unknown' });
});

t.test('a full disk and a refused connection are named with the cause', async (t) => {
  const { cluster } = await open(t);
  const lead = async () =>
    (await cluster.topology.causes()).faults.map(({ reason, remedy }) => [reason, remedy?.command]);
  cluster.report('shop', 'n3', unhealthy);
  const visitor = { client: 'shop on n3', caller: 'shop', node: 'n3', port: 'port 8081', remedy: '' };
  cluster.refusals.set('docs', [
    { ...visitor, isInternet: false, outcome: 'refused', lastAt: cluster.clock.now },
  ]);
  t.same(await lead(), [
    ['On n3: timeout. The firewall of docs refuses shop on n3 at port 8081', 'shoal firewall show docs'],
  ]);
  cluster.report('shop', 'n3', { health: 'healthy' });
  cluster.report('lb', 'n1', unhealthy);
  cluster.metrics = { 'disk./var.total_bytes': 100, 'disk./var.used_bytes': 100 };
  t.same(await lead(), [['On n1: timeout. The disk /var of n1 is 100 % full', 'shoal node show n1']]);
});

t.test("the errors of a small site don't vanish among the requests of a large one", async (t) => {
  const { cluster } = await open(t);
  await cluster.log('lb', 'n1', 2000, { backend: '10.0.0.2:8081' });
  await cluster.log('lb', 'n1', 30, { backend: '10.0.0.2:8080' });
  await cluster.log('lb', 'n1', 30, { backend: '10.0.0.3:8080', failed: true });
  t.match((await cluster.topology.causes()).faults, [
    { visitors: { text: 'Visitors get errors: 50 % of the requests to shop.example fail' } },
  ]);
});

t.test('the errors that outlast an outage are not remembered as its cause', async (t) => {
  const { cluster, alerts, pass } = await open(t);
  cluster.report('shop', 'n2 n3', { stopped: true });
  await pass(40, { n2: 50, n3: 50 });
  cluster.report('shop', 'n2 n3', { stopped: false });
  await pass(10, null);
  await pass(120);
  t.match(alerts.incidents(), { length: 1, 0: { cause: 'Service shop is stopped', endedAt: Number } });
});

t.test('errors that pass no load balancer still count as harm', async (t) => {
  const { cluster, alerts, pass } = await open(t);
  await cluster.log('docs', 'n2', 50, { failed: true });
  await pass(10, null);
  t.match(alerts.incidents(), [{ service: 'docs', visitors: 'Clients get errors' }]);
});
