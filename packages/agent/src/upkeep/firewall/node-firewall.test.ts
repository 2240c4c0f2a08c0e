import { join } from 'node:path';
import { createLogger, type FirewallPolicy, mayClose, type ServiceAccess } from '@shoal/common';
import t, { type Test } from 'tap';
import type { Occupant } from '../../converge/model/rendered.js';
import type { Identity } from './identities.js';
import { type Listener, parseListeners } from './listeners.js';
import { NodeFirewall, type NodeFirewallDeps } from './node-firewall.js';
import { parseTable, type Sighting } from './sightings.js';

const hourMs = 3_600_000;
const port = { name: 'http', protocol: 'tcp', port: 8080 } as const;
const occupant = (name: string, number = 8080): Occupant => ({
  ...{ name, proxies: [], users: [`app-${name}`], units: [`${name}.service`] },
  ports: [{ ...port, port: number, address: '0.0.0.0' }],
});

function policyWith(more: Partial<ServiceAccess> = {}): FirewallPolicy {
  const lists = {
    publicPorts: [],
    named: [],
    foreign: [],
    networks: [],
    linked: ['lb', 'shop'],
    trusted: ['shop'],
  };
  const shop = {
    name: 'shop',
    kind: 'application',
    ports: [port],
    isWayIn: false,
    ...lists,
    ...more,
  } as const;
  return { services: [shop], nodes: { shop: [['n1']], lb: [['n2']] } };
}

/** A host with `shop` and `wiki`, whose table only does what the test says. */
async function setUp(t: Test, file = join(t.testdir(), 'firewall.json')) {
  const host = {
    ...{ rules: '', digest: '', now: 0, loads: 0, failure: '', isChanging: false },
    ...{ occupants: [occupant('shop'), occupant('wiki', 8081)], identities: [] as readonly Identity[] },
    ...{ sightings: [] as Sighting[], listeners: [] as Listener[] },
    users: new Map([
      ['app-shop', 901],
      ['app-wiki', 902],
    ]),
  };
  const deps: NodeFirewallDeps = {
    ...{
      file,
      recordForMs: 26 * hourMs,
      changed: () => {},
      logger: createLogger({ name: 'agent', level: 'silent' }),
    },
    clock: { now: () => host.now, elapsed: () => host.now },
    occupants: async () => host.occupants,
    isChanging: () => host.isChanging,
    knowsNodes: () => true,
    addresses: () => ({
      own: ['10.0.0.1'],
      hostsOf: (name) => [name === 'lb' ? '10.0.0.2' : '10.0.0.1'],
      nodes: () => ['10.0.0.1', '10.0.0.2'],
    }),
    host: {
      async load({ text, digest }, identities) {
        if (host.failure) throw new Error(host.failure);
        Object.assign(host, { rules: text, digest, identities, loads: host.loads + 1 });
        return true;
      },
      collect: async () => ({ digest: host.digest, sightings: host.sightings.splice(0), filled: [] }),
      uids: async (names) => new Map([...host.users].filter(([name]) => names.includes(name))),
      mac: async () => undefined,
      listeners: async () => host.listeners,
    },
  };
  const firewall = new NodeFirewall(deps);
  await firewall.start();
  t.teardown(() => firewall.stop().catch(() => {}));
  const pass = (hours: number, ...addresses: string[]) => {
    host.now += hours * hourMs;
    host.sightings.push(...addresses.map((address) => ({ address, protocol: 'tcp', port: 8080 }) as const));
    return firewall.collect();
  };
  return { host, firewall, pass, file };
}

t.test('a service may close once its rules have recorded nobody for the whole time', async (t) => {
  const { firewall, pass, file } = await setUp(t);
  await firewall.receive(policyWith({ recording: 'anyone' }), 'a');
  await pass(20);
  t.notOk(mayClose('shop', [firewall.state()]));
  await firewall.stop();
  const next = await setUp(t, file);
  await next.firewall.collect();
  t.equal(next.firewall.state().recording['shop'], 6 * hourMs, 'a restart keeps the time');
  await next.pass(6);
  t.ok(mayClose('shop', [next.firewall.state()]));
});

t.test('an undeclared client keeps it open, until it is admitted or stays away for eight days', async (t) => {
  const { firewall, pass } = await setUp(t);
  await firewall.receive(policyWith({ recording: 'anyone' }), 'a');
  await pass(30, '10.5.0.1', '203.0.113.9');
  t.match(firewall.state().visitors, { length: 2, 0: { outcome: 'recorded' } });
  await firewall.receive(policyWith({ recording: 'anyone', networks: [{ from: ['10.5.0.0/16'] }] }), 'b');
  t.match(firewall.state().visitors, { length: 1, 0: { address: '203.0.113.9' } });
  await pass(7 * 24);
  t.notOk(mayClose('shop', [firewall.state()]));
  await pass(25);
  t.ok(mayClose('shop', [firewall.state()]));
});

t.test("an admitted node that uses another service's floating address keeps it open too", async (t) => {
  const { firewall, pass } = await setUp(t);
  await firewall.receive(policyWith({ recording: 'anyone' }), 'a');
  await pass(1);
  await pass(30, '10.0.0.2');
  t.match(firewall.state().visitors, [{ address: '10.0.0.2', isElsewhere: true }]);
});

t.test('a caller that was seen while the rules that admit it were loaded is forgotten', async (t) => {
  const { firewall, pass } = await setUp(t);
  await firewall.receive(policyWith({ recording: 'anyone', linked: ['shop'] }), 'a');
  await pass(30, '10.0.0.2');
  await firewall.receive(policyWith({ recording: 'anyone' }), 'b');
  await pass(0, '10.0.0.2');
  t.ok(mayClose('shop', [firewall.state()]));
});

t.test('time without rules counts for nothing, and deleted rules return', async (t) => {
  const { host, firewall, pass } = await setUp(t);
  await firewall.receive(policyWith({ recording: 'anyone' }), 'a');
  await pass(1);
  t.equal(host.loads, 1);
  host.digest = '';
  await pass(30);
  t.same([host.loads, firewall.state().recording], [2, { shop: 25 * hourMs }]);
});

t.test("scanners are counted, and don't displace a neighbor", async (t) => {
  const { host, firewall, pass } = await setUp(t);
  await firewall.receive(policyWith(), 'a');
  const { mark = 0 } = host.identities.find(({ uid }) => uid === 902) ?? {};
  host.sightings.push({ address: '127.0.0.1', protocol: 'tcp', port: 8080, mark });
  await pass(0);
  await pass(0.1, ...Array.from({ length: 200 }, (_, index) => `203.0.113.${index}`));
  const { visitors, scans } = firewall.state();
  t.same([scans, visitors.length], [{ shop: 200 }, 11]);
  t.match(visitors.at(-1), { service: 'shop', caller: 'wiki', outcome: 'refused' });
});

t.test('a new service has rules before it starts, and is known once its user exists', async (t) => {
  const { host, firewall } = await setUp(t);
  Object.assign(host, { occupants: [], isChanging: true, users: new Map() });
  await firewall.receive(policyWith(), 'a');
  t.equal(host.loads, 0, 'a host without services needs no nftables');
  await firewall.cover(occupant('shop'), true);
  t.match(host.rules, /dport \{ 8080 \} .* goto stranger/);
  host.users.set('app-shop', 901);
  await firewall.cover(occupant('shop'), true);
  t.match(host.rules, 'meta skuid 901');
});

t.test("rules that can't be loaded stop only a new service that needs them", async (t) => {
  const { host, firewall } = await setUp(t);
  host.failure = 'no nftables';
  await firewall.receive(policyWith(), 'a');
  t.match(firewall.state(), { digest: 'a', problem: 'no nftables' });
  await t.resolves(firewall.cover(occupant('shop'), false));
  await t.rejects(firewall.cover(occupant('shop'), true), {
    message: /its ports would be open.*no nftables/,
  });
  host.failure = '';
  await firewall.collect();
  t.equal(firewall.state().problem, '');
});

t.test('a service stays closed until it is gone, also if the policy has dropped it', async (t) => {
  const { host, firewall } = await setUp(t);
  await firewall.receive(policyWith(), 'a');
  await firewall.receive({ services: [], nodes: {} }, 'b');
  t.match(host.rules, '8080');
  host.occupants = [];
  await firewall.collect();
  t.notMatch(host.rules, '8080');
});

t.test('a port that only its program knows closes, and stays closed while that restarts', async (t) => {
  const { host, firewall, pass } = await setUp(t);
  await firewall.receive(policyWith(), 'a');
  host.listeners = parseListeners(`LISTEN 0 511 *:9100 *:* cgroup:/system.slice/shop.service
LISTEN 0 128 [::]:22 [::]:* cgroup:/system.slice/ssh.service`);
  await pass(0);
  t.match(host.rules, '8080, 9100');
  t.notMatch(host.rules, /\b22\b/);
  host.listeners = [];
  await pass(0.1);
  t.match(host.rules, '9100');
  host.listeners = parseListeners(
    'LISTEN 0 511 0.0.0.0:9100 0.0.0.0:* cgroup:/system.slice/exporter.service',
  );
  await pass(0.1);
  t.notMatch(host.rules, '9100', 'another program has it now');
});

t.test("nft's listing gives the digest and the visitors", async (t) => {
  const nftables = [
    { set: { name: 'clients4' } },
    { set: { name: 'strangers6', elem: [{ concat: ['fd00::7', 17, 53] }] } },
    { set: { name: 'neighbors4', elem: [{ concat: ['127.0.0.1', 6, 80, 7] }] } },
    { rule: { chain: 'prerouting', comment: 'abc' } },
  ];
  t.strictSame(parseTable(JSON.stringify({ nftables })), {
    digest: 'abc',
    sightings: [
      { address: 'fd00::7', port: 53, protocol: 'udp' },
      { address: '127.0.0.1', port: 80, protocol: 'tcp', mark: 7 },
    ],
    filled: ['strangers6', 'neighbors4'],
  });
});
