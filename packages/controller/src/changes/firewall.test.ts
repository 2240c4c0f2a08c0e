import { type FirewallPolicy, type FirewallState, sha256, type Visitor } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { admin } from '../controller.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { builtinCluster } from './counts.test.support.js';

t.setTimeout(600_000);

const site = (node: string, more: object = {}) => ({
  blueprint: 'nginx',
  nodes: [node],
  params: { listenPort: 8080 },
  ...more,
});
const edge = { blueprint: 'haproxy', nodes: ['b'], params: { service: 'shop' } };
const specOf = (services: object) => JSON.stringify({ cluster: 'shoal', services });
const visitor = (address: string, outcome: Visitor['outcome']): Visitor => ({
  ...{ service: 'shop', portName: 'http', port: 8080, protocol: 'tcp', caller: '' },
  ...{ address, outcome, lastAt: Date.now() },
});

/** Two nodes whose agents load each policy at once, unless `isSlow`. */
async function setUp(t: Test) {
  const cluster = await builtinCluster(t, { a: 'default', b: 'default' });
  const call = callerOf(cluster.controller);
  const [a, b] = ['a', 'b'].map((name) => {
    const agent = cluster.agent(name);
    const node = {
      isSlow: false,
      state: {
        digest: '',
        problem: '',
        recording: {},
        undeclared: {},
        visitors: [],
        scans: {},
      } as FirewallState,
      get policy(): FirewallPolicy {
        return JSON.parse(json() ?? '{"services":[]}');
      },
      report(change: Partial<FirewallState> = {}): void {
        node.state = { ...node.state, ...change };
        agent.sendReport({ host: { firewallJson: JSON.stringify(node.state) } });
      },
      offers: agent.offers,
    };
    const json = () => agent.received.findLast(({ firewallPolicy }) => firewallPolicy)?.firewallPolicy;
    const load = () =>
      !node.isSlow &&
      sha256(json() ?? '') !== node.state.digest &&
      node.report({ digest: sha256(json() ?? '') });
    const timer = setInterval(load, 5);
    t.teardown(() => clearInterval(timer));
    return node;
  });
  if (a === undefined || b === undefined) throw new Error('no nodes');
  await until('both firewalls', () => cluster.controller.parts.nodes.hosts.firewalls().length === 2);
  const apply = async (services: object, confirmed = true) =>
    (await call(admin, 'spec.apply', { spec: specOf(services), reason: 'test', confirmed })).revision;
  const succeed = async (services: object) =>
    t.equal(await cluster.settled(await apply(services)), 'succeeded');
  const shop = () => a.policy.services.find(({ name }) => name === 'shop');
  const noticesOf = async (code: string) =>
    (await call(admin, 'status.get', {})).notices.filter((one) => one.code === code);
  return { cluster, call, a, b, apply, succeed, shop, noticesOf };
}

t.test('a new caller gets its offer once it is admitted, and changes nothing in what it calls', async (t) => {
  const { cluster, a, b, apply, succeed, shop } = await setUp(t);
  const services = { shop: site('a', { publicPorts: [] }) };
  await succeed(services);
  const ofA = a.offers.length;
  // The first revision's offer may still be on its way to b, which had no part in that rollout.
  const withJobs = () => b.offers.filter((offer) => offer.services.some(({ name }) => name === 'jobs'));
  a.isSlow = true;
  const revision = await apply({ ...services, jobs: site('b', { needs: ['shop'] }) });
  await until('the new policy', () => shop()?.linked.includes('jobs'));
  await cluster.controller.parts.nodes.repeatOffers();
  t.same(withJobs(), []);
  a.isSlow = false;
  t.equal(await cluster.settled(revision), 'succeeded');
  t.same([a.offers.length, withJobs().length], [ofA, 1]);
});

t.test('a port closes when its load balancer works, and not if that fails', async (t) => {
  const { cluster, call, apply, succeed, shop } = await setUp(t);
  await succeed({ shop: site('a') });
  cluster.agent('b').behavior = 'fail';
  t.equal(await cluster.settled(await apply({ shop: site('a'), edge })), 'failed');
  t.match(await call(admin, 'firewall.get', { service: 'shop' }), { services: [{ state: 'public' }] });
  cluster.agent('b').behavior = 'converge';
  await succeed({ shop: site('a'), edge });
  t.match(await call(admin, 'firewall.get', { service: 'shop' }), {
    services: [{ state: 'closed', admits: ['edge'] }],
  });
  t.equal(shop()?.isWayIn, false);
});

t.test(
  'a plan names the ports that change, and a change that locks out a client must be confirmed',
  async (t) => {
    const { call, a, apply, succeed } = await setUp(t);
    await succeed({ shop: site('a') });
    const plan = () => call(admin, 'spec.plan', { spec: specOf({ shop: site('a'), edge }) });
    t.match(await plan(), {
      ports: ['Port 80 of edge will be public', 'Port 8080 of shop will be closed to undeclared clients'],
      losses: undefined,
    });
    a.report({ visitors: [visitor('10.5.0.1', 'admitted')] });
    await until('the client', async () => (await plan()).losses);
    await t.rejects(apply({ shop: site('a'), edge }, false), {
      message: /locks out .* shop: 10.5.0.1 \(port 8080\).*add to reachableFrom: \[10.5.0.1\]/,
    });
    await t.resolves(apply({ shop: site('a', { reachableFrom: ['10.5.0.1'] }), edge }, false));
  },
);

t.test(
  "a load balancer's new backend starts before it changes, and its old one stops afterwards",
  async (t) => {
    const { cluster, call, succeed } = await setUp(t);
    await cluster.join('c');
    await succeed({ shop: site('a'), edge });
    const spec = specOf({ blog: site('c'), edge: { ...edge, params: { service: 'blog' } } });
    t.same((await call(admin, 'spec.plan', { spec })).rollout.batches, [['c'], ['b'], ['a']]);
  },
);

t.test('an admitted host learns of a port that only the program knows', async (t) => {
  const { a, b, succeed } = await setUp(t);
  await succeed({ shop: site('a'), edge });
  a.report({ undeclared: { shop: [9100] } });
  const ports = () => b.policy.services.find(({ name }) => name === 'shop')?.ports.map(({ port }) => port);
  await until('the port', () => ports()?.includes(9100));
  t.same(ports(), [8080, 9100]);
});

t.test('the status and the map name who was refused, but no scanner', async (t) => {
  const { call, a, succeed, noticesOf } = await setUp(t);
  await succeed({ shop: site('a'), edge });
  a.report({ visitors: [visitor('203.0.113.9', 'refused')], scans: { shop: 7 } });
  await until('the count', async () => (await call(admin, 'firewall.get', {})).services[1]?.scans === 7);
  t.same(await noticesOf('connection-refused'), []);
  a.report({ visitors: [visitor('10.5.0.1', 'refused')], problem: 'no nftables' });
  await until('the notice', async () => (await noticesOf('connection-refused')).length > 0);
  t.match(await noticesOf('firewall-failing'), [{ text: "The firewall of a doesn't work: no nftables" }]);
  const { vertices } = await call(admin, 'topology.get', {});
  t.match(vertices.find(({ name }) => name === 'shop')?.refused, [{ client: '10.5.0.1' }]);
});

t.test('what takes over an adopted program closes once all its nodes have recorded nobody', async (t) => {
  const { call, a, b, succeed, shop, noticesOf } = await setUp(t);
  const balancer = { ...edge, params: { service: 'shop', backendPort: 8080 } };
  await succeed({
    shop: { blueprint: 'adopted-nginx', nodes: ['a'], params: { files: { '/etc/nginx/a': '' } } },
    edge: balancer,
  });
  await succeed({ shop: site('a'), edge: balancer });
  await until('the recording', () => shop()?.recording);
  a.report({ recording: { shop: 0 }, visitors: [visitor('10.5.0.1', 'recorded')] });
  b.report({ recording: { shop: 0 } });
  await until('the problem', async () => (await noticesOf('ports-open')).length > 0);
  t.match(await noticesOf('ports-open'), [{ actions: { 1: { command: 'shoal firewall close shop' } } }]);
  a.report({ visitors: [] });
  await until('it to close', () => shop()?.recording === undefined);
  t.same(await call(admin, 'firewall.close', {}), { closed: [] });
  a.report({ recording: {}, visitors: [{ ...visitor('', 'refused'), caller: 'blog' }] });
  await until('the refusal to fail the gate', () => shop()?.recording);
  t.same(await call(admin, 'firewall.close', {}), { closed: ['shop'] });
  await t.rejects(call(admin, 'firewall.close', { services: ['shoq'] }), { message: /No service "shoq"/ });
});
