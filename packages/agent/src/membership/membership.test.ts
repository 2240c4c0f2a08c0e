import { createServer } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import {
  announcedPort,
  createLogger,
  drainingOfTags,
  gossipKeyFingerprint,
  type Logger,
  servicesOfTags,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { Gossip } from '@shoal/gossip';
import t, { type Test } from 'tap';
import { loadKnownMembers } from './known-members.js';
import { Membership } from './membership.js';
import { ownAddress } from './own-address.js';
import { Presence } from './presence.js';
import { maxTagBytes, type NodeFacts, nodeTags } from './tags.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const facts: NodeFacts = {
  clusterId: 'c1',
  site: 'berlin',
  version: '0.1.0',
  tier: 'free',
  lease: { state: 'active', leftMs: 7 * 24 * 3600_000 },
  revision: 3,
  services: [
    { name: 'web', health: 'healthy' },
    { name: 'api', health: 'unhealthy' },
    { name: 'new', health: '' },
  ],
};

// Unless a teardown is registered first, tap deletes the directory while nodes still write to it.
t.beforeEach((t) => t.teardown(() => undefined));

t.test('tags describe a node and fit into their limit', (t) => {
  t.strictSame(nodeTags(facts), {
    role: 'agent',
    id: 'c1',
    site: 'berlin',
    ver: '0.1.0',
    tier: 'free',
    lease: 'a168',
    rev: '3',
    svc: 'web:h,api:u,new:?',
  });
  const many = Array.from({ length: 200 }, (_, i) => ({ name: `service-${i}`, health: 'healthy' }));
  const { svc = '', ...rest } = nodeTags({ ...facts, services: many });
  t.match(svc, /^service-0:h,service-1:h,.*,\+\d+$/);
  t.ok(Buffer.byteLength(JSON.stringify({ ...rest, svc })) <= maxTagBytes);
  const long = nodeTags({ ...facts, site: 'ü'.repeat(600), services: [] });
  t.match(long['site'], /^ü+$/);
  t.ok(Buffer.byteLength(long['site'] ?? '') < 500);
  t.end();
});

const longName = (index: number): string => `s${index}-`.padEnd(63, 'x');
const manyServices = Array.from({ length: 200 }, (_, i) => ({
  name: longName(i),
  health: ['healthy', 'unhealthy', 'unknown'][i % 3] ?? '',
}));

t.test('agents that only read svc and drain get the pooled services first, and nothing false', async (t) => {
  const crowded = { ...facts, services: manyServices, pooled: [longName(198), longName(199)] };
  const read = (draining: readonly string[]) => {
    const tags = nodeTags({ ...crowded, draining });
    const drained = drainingOfTags(tags);
    return Object.entries(servicesOfTags(tags)).filter(([name]) => !drained.includes(name));
  };
  const open = read([]);
  t.same(open.slice(0, 2), [
    [longName(198), 'healthy'],
    [longName(199), 'unhealthy'],
  ]);
  t.same(read([longName(198)]), open.slice(1), 'a drain takes out only its own service');
  t.same(read(manyServices.slice(100, 198).map(({ name }) => name)), open, 'many drains are not all');
  t.same(read(['*']), []);
  t.match(nodeTags({ ...facts, draining: ['api', 'web'] }), { drain: 'api,web', all: undefined });
});

t.test('a node’s own address: as configured, as it listens, or on the route to the controller', async (t) => {
  t.equal(await ownAddress({ listen: '0.0.0.0:9896', advertise: 'n1.example:1' }), 'n1.example:1');
  t.equal(await ownAddress({ listen: '127.50.4.1:9896' }), '127.50.4.1:9896');
  t.equal(await ownAddress({ listen: '0.0.0.0:9896', controller: '127.0.0.1:9898' }), '127.0.0.1:9896');
  t.match(await ownAddress({ listen: '0.0.0.0:9896' }), /^[\d.]+:9896$/);
});

t.test('a damaged entry among the stored peers does not affect the others', async (t) => {
  const dataDir = t.testdir({
    'members.json': JSON.stringify({ peers: ['127.0.0.1:9', '', 'no address', 'a:99999', '[::1]:9896'] }),
  });
  t.strictSame(await loadKnownMembers(dataDir), {
    peers: ['127.0.0.1:9', '[::1]:9896'],
    incarnation: 0,
    members: [],
  });
  t.strictSame((await loadKnownMembers(t.testdir({ 'members.json': '{"peers": 7}' }))).peers, []);
});

interface Node {
  readonly membership: Membership;
  changes: number;
  facts: NodeFacts;
  controllerSeen: number;
  onChange?: () => void;
}

function node(t: Test, name: string, host: string, dataDir: string, log: Logger = logger): Node {
  const made: Node = {
    changes: 0,
    facts,
    controllerSeen: 0,
    membership: new Membership({
      node: name,
      dataDir,
      listen: `${host}:9896`,
      logger: log,
      facts: () => made.facts,
      changed: () => {
        made.changes += 1;
        made.onChange?.();
      },
      controllerSeen: () => {
        made.controllerSeen += 1;
      },
      gossip: { profile: 'local' },
      rejoinMs: 50,
    }),
  };
  t.teardown(() => made.membership.stop());
  return made;
}

const names = (made: Node) => made.membership.pool.nodes().map(({ name }) => name);

t.test('nodes find each other, see changes, and rejoin without the controller', async (t) => {
  const dirs = t.testdir({ a: {}, b: {}, c: {} });
  const a = node(t, 'a', '127.50.4.11', `${dirs}/a`);
  const b = node(t, 'b', '127.50.4.12', `${dirs}/b`);
  const c = node(t, 'c', '127.50.4.13', `${dirs}/c`);
  t.strictSame(names(a), ['a'], 'never empty');
  await a.membership.start([], []);
  await b.membership.start(['127.50.4.11:9896'], []);
  await c.membership.start(['127.50.4.99:9896'], []);
  c.membership.addSeeds(['127.50.4.11:9896']);
  await until('three members', () => [a, b, c].every((made) => names(made).join() === 'a,b,c'));
  t.equal(a.membership.members().length, 3);
  t.ok(a.changes > 0);

  b.facts = { ...facts, revision: 4 };
  b.membership.factsChanged();
  await until('the new tag', () => a.membership.pool.nodes()[1]?.tags['rev'] === '4');

  await b.membership.leave();
  await until('the leave', () => names(a).join() === 'a,c');
  t.equal(a.membership.members().find(({ name }) => name === 'b')?.state, 'left');
  t.strictSame(names(b), ['a', 'b', 'c'], 'who left keeps the members that it knew');

  const again = node(t, 'b', '127.50.4.12', `${dirs}/b`);
  await again.membership.pool.load();
  t.strictSame(names(again), ['a', 'b', 'c'], 'and so does its next start');
  const frozen = node(t, 'b', '127.50.4.12', `${dirs}/b`);
  frozen.membership.pool.usePools('frozen');
  await frozen.membership.pool.load();
  frozen.membership.pool.usePools('frozen');
  t.strictSame(names(frozen), ['a', 'b', 'c'], 'what is frozen again is frozen as it is known by then');
  await again.membership.start([], []);
  await until('the return', () => names(a).join() === 'a,b,c' && names(again).join() === 'a,b,c');

  await c.membership.stop();
  await until('the failure', () => names(a).join() === 'a,b');
});

t.test('a node that starts before all others keeps the members that it knew', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  const seeds = ['127.50.4.51:9896'];
  const first = [node(t, 'a', '127.50.4.51', `${dirs}/a`), node(t, 'b', '127.50.4.52', `${dirs}/b`)] as const;
  for (const { membership } of first) await membership.start(seeds, []);
  await until('both', () => first.every((made) => names(made).join() === 'a,b'));
  await first[0].membership.leave();
  await first[1].membership.leave();

  const again = node(t, 'a', '127.50.4.51', `${dirs}/a`);
  await again.membership.pool.load();
  await again.membership.start([], []);
  t.equal(again.membership.members().length, 1, 'the gossip shows only itself');
  t.strictSame(names(again), ['a', 'b']);
  t.equal(again.membership.pool.isRejoining, true);
  const other = node(t, 'b', '127.50.4.52', `${dirs}/b`);
  await other.membership.start(seeds, []);
  await until('the other one', () => !again.membership.pool.isRejoining);
  t.strictSame(names(again), ['a', 'b']);
});

t.test('keys rotate during constant gossip: no message is rejected, no node is lost', async (t) => {
  const dirs = t.testdir({ a: {}, b: {}, c: {}, d: {}, e: {} });
  const refusals: string[] = [];
  const write = (line: string): void => {
    const { kind, detail } = JSON.parse(line) as { kind?: string; detail?: string };
    // A slow machine may time out streams. Wrong keys have another reason.
    if (kind === 'packet refused' || (kind === 'stream refused' && detail !== 'too slow'))
      refusals.push(line);
  };
  const log = createLogger({ name: 'test', level: 'warn', destination: { write } });
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((name, i) =>
    node(t, name, `127.15.4.1${i}`, `${dirs}/${name}`, log),
  );
  const [old, fresh] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  for (const { membership } of nodes) await membership.start(['127.15.4.10:9896'], [old]);
  await until('five members', () => nodes.every((made) => names(made).length === 5));
  let revision = 10;
  const talk = setInterval(() => {
    revision += 1;
    for (const made of nodes) {
      made.facts = { ...facts, revision };
      made.membership.factsChanged();
    }
  }, 20);
  t.teardown(() => clearInterval(talk));
  const hasReached = (revision: number) =>
    until(
      'messages between all nodes',
      () =>
        nodes.every(({ membership }) =>
          membership.members().every(({ tags }) => Number(tags['rev']) >= revision),
        ),
      40_000,
    );
  for (const keys of [[old, fresh], [fresh, old], [fresh]]) {
    for (const { membership } of nodes) {
      membership.useKeys(keys);
      // One after the other, so that messages are exchanged between the changes.
      const before = revision;
      await until('some talk', () => revision > before + 2);
    }
    await hasReached(revision);
  }
  for (const { membership } of nodes) {
    const stats = membership.stats();
    t.equal(stats?.traffic.packetsRefused, 0);
    t.match(membership.keyState(), { held: [gossipKeyFingerprint(fresh)] });
    t.equal(stats?.protocol.failuresDeclared, 0);
  }
  t.same(refusals, []);
});

t.test('keys are changed while running', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  const [old, fresh] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  const a = node(t, 'a', '127.50.4.21', `${dirs}/a`);
  const b = node(t, 'b', '127.50.4.22', `${dirs}/b`);
  await a.membership.start([], [old]);
  a.membership.useKeys([fresh, old]);
  await b.membership.start(['127.50.4.21:9896'], [old]);
  await until('the first to hear', () => names(a).length === 2);
  b.membership.useKeys([fresh, old]);
  await until('both to hear', () => names(b).length === 2);
});

t.test('a node that moves to another address is alive there immediately', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  const a = node(t, 'a', '127.50.4.41', `${dirs}/a`);
  await a.membership.start([], []);
  const changes: string[] = [];
  const b = new Membership({
    node: 'b',
    dataDir: `${dirs}/b`,
    listen: '0.0.0.0:9895',
    advertise: '127.50.4.42:9895',
    logger,
    facts: () => facts,
    changed: () => undefined,
    controllerSeen: () => undefined,
    gossip: { profile: 'local' },
    rejoinMs: 50,
  });
  t.teardown(() => b.stop());
  const entry = () => ({ seeds: ['127.50.4.41:9896'], keys: [] });
  await b.start(entry().seeds, []);
  const seen = () => a.membership.members().find(({ name }) => name === 'b');
  // A node that knows no others yet can't announce that it leaves.
  await until('both to hear', () => seen()?.state === 'alive' && b.members().length === 2);
  const presence = new Presence({ membership: b, logger, entry }, true);
  b.announceAt('127.50.4.43:9895');
  t.equal(b.address, '127.50.4.43:9895');
  presence.rejoin();
  await until('b at its new address', () => {
    const { state = '', address = '' } = seen() ?? {};
    changes.push(state);
    return state === 'alive' && address === '127.50.4.43:9895';
  });
  t.notOk(changes.includes('dead'), 'nobody took it for failed');
  await presence.stop();
});

t.test('an address that is in use is reported', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  await node(t, 'a', '127.50.4.31', `${dirs}/a`).membership.start([], []);
  await t.rejects(node(t, 'b', '127.50.4.31', `${dirs}/b`).membership.start([], []), {
    code: 'failed_precondition',
    message: /127\.50\.4\.31:9896/,
  });
});

t.test('a service stays in the pools when only its agent died', async (t) => {
  const dirs = t.testdir({ a: {}, b: {}, c: {} });
  const a = node(t, 'a', '127.50.4.41', `${dirs}/a`);
  const b = node(t, 'b', '127.50.4.42', `${dirs}/b`);
  const c = node(t, 'c', '127.50.4.43', `${dirs}/c`);
  b.facts = { ...facts, services: [{ name: 'web', health: 'healthy' }] };
  const service = createServer().listen(8080, '127.50.4.42');
  t.teardown(() => service.close());
  a.membership.pool.useBackendPorts({ web: [8080] });
  await a.membership.start([], []);
  await b.membership.start(['127.50.4.41:9896'], []);
  await c.membership.start(['127.50.4.41:9896'], []);
  await until('three members', () => names(a).join() === 'a,b,c');
  await b.membership.stop();
  const stateOfB = () => a.membership.members().find(({ name }) => name === 'b')?.state;
  await until('its death', () => stateOfB() === 'dead');
  const { changes } = a;
  t.strictSame(names(a), ['a', 'b', 'c']);

  await a.membership.stop();
  const again = node(t, 'a', '127.50.4.41', `${dirs}/a`);
  again.membership.pool.useBackendPorts({ web: [8080] });
  await again.membership.pool.load();
  await again.membership.start([], []);
  await until('the cluster', () => !again.membership.pool.isRejoining);
  t.strictSame(names(again), ['a', 'b', 'c'], 'also after a restart of the agent that uses it');
  t.equal(a.changes, changes);
  service.close();
  await until('its end', () => names(again).join() === 'a,c');
});

t.test('members that are reported together cost one look at the pool, not one each', async (t) => {
  const others = await Promise.all(
    Array.from({ length: 8 }, (_, i) =>
      Gossip.start({ name: `c${i}`, bind: { host: '127.0.0.1', port: 0 }, tags: { role: 'controller' } }),
    ),
  );
  t.teardown(() => Promise.all(others.map((other) => other.stop())));
  const seed = `127.0.0.1:${others[0]?.port}`;
  for (const other of others.slice(1)) await other.join([seed]);
  const looks = t.capture(Gossip.prototype, 'members', Gossip.prototype.members);
  const looksBetween: number[] = [];
  const membership = new Membership({
    node: 'a',
    dataDir: t.testdir(),
    listen: '127.0.0.1:0',
    logger,
    facts: () => facts,
    changed: () => undefined,
    controllerSeen: () => void looksBetween.push(looks().length),
  });
  t.teardown(() => membership.stop());
  await membership.start([seed], []);
  await until('all are reported', () => looksBetween.length >= others.length);
  t.ok(looksBetween.slice(1).includes(0), `looks between the reports: ${looksBetween}`);
});

t.test('others see the ports of any number of services, also over a restart', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  const a = node(t, 'a', '127.50.4.83', `${dirs}/a`);
  const b = node(t, 'b', '127.50.4.84', `${dirs}/b`);
  const portAt = (seer: Node, service: string) =>
    announcedPort(seer.membership.pool.nodes().find(({ name }) => name === 'a')?.tags ?? {}, service);
  const publish = async (services: NodeFacts['services'], port: number) => {
    a.facts = { ...facts, services, ports: new Map(services.map(({ name }, at) => [name, port + at])) };
    a.membership.factsChanged();
    await until('the ports to be known', () =>
      services.every(({ name }, at) => portAt(b, name) === port + at),
    );
  };
  await a.membership.start([], []);
  await b.membership.start(['127.50.4.83:9896'], []);
  await publish(manyServices.slice(0, 1), 8000);
  const seen = new Set<number | undefined>();
  b.onChange = () => void seen.add(portAt(b, longName(0)));
  await publish(manyServices.slice(0, 3), 8000);
  await publish(manyServices, 8000);
  await publish(manyServices, 9000);
  t.same([...seen], [8000, 9000], 'a port stays while a new list is on its way');

  await b.membership.stop();
  const restarted = node(t, 'b', '127.50.4.84', `${dirs}/b`);
  await restarted.membership.pool.load();
  t.equal(portAt(restarted, longName(199)), 9199);
});

t.test('others see the health and the drains of 200 services with long names', async (t) => {
  const dirs = t.testdir({ a: {}, b: {} });
  const a = node(t, 'a', '127.50.4.81', `${dirs}/a`);
  const b = node(t, 'b', '127.50.4.82', `${dirs}/b`);
  const tagsOfA = (seer: Node) => seer.membership.pool.nodes().find(({ name }) => name === 'a')?.tags ?? {};
  const publish = async (services: NodeFacts['services'], draining: readonly string[]) => {
    a.facts = { ...facts, site: 's'.repeat(63), services, draining };
    a.membership.factsChanged();
    const expected = [
      Object.fromEntries(services.map(({ name, health }) => [name, health])),
      draining.toSorted(),
    ];
    for (const seer of [a, b]) {
      const seen = () => [servicesOfTags(tagsOfA(seer)), drainingOfTags(tagsOfA(seer)).sort()];
      await until('the services to be known', () => isDeepStrictEqual(seen(), expected));
    }
  };
  await a.membership.start([], []);
  await b.membership.start(['127.50.4.81:9896'], []);
  await publish(manyServices.slice(0, 3), []);
  await publish(manyServices, []);
  await publish(
    manyServices,
    manyServices.filter((_, i) => i % 2 === 0).map(({ name }) => name),
  );

  let wasMissing = false;
  b.onChange = () => {
    wasMissing ||= servicesOfTags(tagsOfA(b))[longName(198)] === undefined;
  };
  await publish(manyServices.slice(1), [longName(199)]);
  t.notOk(wasMissing, 'a service stays in its pool while a new list of names is on its way');

  await b.membership.stop();
  const restarted = node(t, 'b', '127.50.4.82', `${dirs}/b`);
  await restarted.membership.pool.load();
  t.equal(Object.keys(servicesOfTags(tagsOfA(restarted))).length, 199, 'and over a restart');
});
