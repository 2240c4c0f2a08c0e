import t from 'tap';
import { partnersOf } from './partners.js';
import { lines, socket, World } from './world.test.support.js';

const worldWith = (settings: Partial<World>): World => Object.assign(new World(), settings);
const minutesAgo = (minutes: number) => `time ${Math.floor(Date.now() / 1000) - minutes * 60}`;

t.test('each fault of a host gives one finding', async (t) => {
  const cases: [facts: string, expected: RegExp][] = [
    ['os-id alpine', /problem: .*isn't supported/],
    ['systemd no', /problem: systemd/],
    ['glibc 2.9', /problem: .*needs 2.28/],
    ['glibc 2.28', /warning: .*too old/],
    ['processor armhf', /problem: .*processor armhf/],
    ['os-id rocky; os-like rhel centos; processor aarch64', /problem: No such package/],
    ['lock 7 - apt-get; interrupted yes', /warning: apt is in use by apt-get \(pid 7\)/],
    ['interrupted yes', /warning: .*dpkg/],
    [
      'disk /usr/lib/shoal 1 rw 1048576 900 200 9 9 /; disk /var/cache/shoal 1 rw 1048576 900 200 9 9 /',
      /problem: .*200 MiB free.*250 MiB/,
    ],
    ['disk /usr/lib/shoal 1 rw 1048576 9000 5000 9 0 /', /problem: \/ has 0 MiB/],
    ['disk /usr/lib/shoal 1 rw 1048576 9000 100 9 9 /; installed yes', /warning: \/ has 100 MiB/],
    ['disk /usr/lib/shoal 1 ro 1048576 9000 5000 9 9 /usr', /problem: \/usr is read-only/],
    ['disk /usr/lib/shoal rw', /skipped: .*disk/],
    [minutesAgo(5), /warning: .*min behind/],
    [minutesAgo(-600), /problem: .*h ahead/],
    ['time', /skipped: .*time/],
    ['tcp', /skipped: .*ports/],
    [`tcp ${socket('0'.repeat(32), 9899)}; holder 77 5 - my app`, /problem: .*9899.*my app \(pid 5\)/],
    ['identity-clusterId theirs; identity-clusterName shop', /problem: .*another cluster, "shop"/],
    ['identity-clusterId ours; identity-node h1', /problem: It was removed/],
  ];
  for (const [h1, expected] of cases) {
    const found = lines(await worldWith({ facts: { h1 } }).check());
    t.match(found, [expected], h1);
    t.equal(found.length, 1);
  }
});

t.test('a cluster with public addresses reaches a host behind NAT where SSH does', async (t) => {
  // The world takes a host's number from the last two bytes of its address.
  const targets = [{ name: 'h1', host: '198.51.0.1' }];
  const probed = new Set<string>();
  const world = worldWith({ probed });
  t.match(await world.check(1, { targets }), [{ ready: true, address: '198.51.0.1', behindNat: true }]);
  t.same([...probed], ['198.51.0.1']);
  const partners = [{ name: 'controller', site: null, address: '10.0.0.9:9896', ping: 'AA==' }];
  const [neighbor] = await worldWith({ requirements: { partners } }).check(1, { targets });
  t.same([neighbor?.address, neighbor?.behindNat], ['10.0.0.1', undefined], 'a private one does not');
});

t.test('only the node itself can have its name, also after an interrupted enrollment', async (t) => {
  const check = (h1: string, address: string) =>
    worldWith({
      facts: { h1 },
      planned: { node: { site: 'berlin', address, connected: address !== '' } },
    }).check();
  const identity = 'identity-clusterId ours; identity-node h1';
  const member = [{ ready: true, member: true, site: 'berlin' }];
  t.match(await check(identity, '10.0.0.1:9896'), member);
  t.match(await check(`${identity}; advertises yes`, '192.0.2.9:9896'), member);
  t.match(await check('unit shoal-agent', '10.0.0.1:9896'), member, 'it joined during the check');
  t.match(await check('enrolling yes', ''), member);
  for (const facts of [identity, 'enrolling yes', ''])
    t.match(lines(await check(facts, '192.0.2.9:9896')), [/taken by another machine/]);
});

t.test('a running nginx is a problem only if a planned service would replace it', async (t) => {
  const world = worldWith({
    facts: { h1: `unit nginx; tcp ${socket('00000000', 80)}; holder 77 5 nginx nginx` },
  });
  t.match(await world.check(), [{ ready: true, adoptable: ['nginx'] }]);
  world.planned = {
    services: [{ name: 'web', units: ['nginx'], ports: [{ protocol: 'tcp', port: 80, address: '0.0.0.0' }] }],
  };
  t.same(lines(await world.check()), [
    'h1 problem: nginx already runs here, and service "web" would replace its configuration',
  ]);
  t.match(await world.check(1, { ignore: ['ports'] }), [{ ready: true }]);
});

t.test('a stopped nginx with its own configuration is not replaced either', async (t) => {
  const world = worldWith({
    facts: { h1: 'configured /etc/nginx/nginx.conf', h2: 'configured /etc/haproxy/haproxy.cfg' },
  });
  t.same(lines(await world.check(2)), []);
  world.planned = { services: [{ name: 'web', units: ['nginx'], ports: [] }] };
  const checks = await world.check(2);
  t.same(lines(checks), [
    'h1 problem: nginx is stopped, and service "web" would replace its configuration: /etc/nginx/nginx.conf',
  ]);
  t.match(JSON.stringify(checks), 'shoal host add --ignore ports', 'the console has no such flag');
});

t.test('the eleventh host needs a license, and a failed host takes no place', async (t) => {
  t.same(lines(await worldWith({ room: 10 }).check(11)), [
    'h11 problem: It would exceed the limit of the free tier: 10 nodes',
  ]);
  const checks = await worldWith({ room: 10, unreachable: ['h2'] }).check(11);
  t.same(
    checks.filter(({ ready }) => !ready).map(({ name }) => name),
    ['h2'],
  );
});

t.test("one host's firewall doesn't fail its partners", async (t) => {
  const checks = await worldWith({
    path: (_, to, protocol) => (to === 'h2' && protocol === 'udp' ? 'silent' : 'answered'),
  }).check(3);
  t.same(lines(checks), ['h2 problem: UDP from h1, h3, the controller, node gets no answer']);
  t.match(JSON.stringify(checks), 'Open port 9896');
});

t.test("what couldn't be measured never passes", async (t) => {
  const from =
    (name: string, outcome: 'unknown' | 'refused' | 'silent'): World['path'] =>
    (source) =>
      source.match(name) ? outcome : 'answered';
  t.match(lines(await worldWith({ path: from('node', 'unknown') }).check()), [
    /skipped: TCP from node/,
    /skipped: UDP from node/,
  ]);
  t.match(lines(await worldWith({ hasPerl: false, path: from('node|controller', 'refused') }).check()), [
    /skipped: .*TCP.*Perl/,
    /skipped: .*UDP.*Perl/,
  ]);
  t.match(lines(await worldWith({ hasPerl: false, path: from('node', 'silent') }).check()), [
    /problem: TCP from node/,
    /skipped: .*UDP/,
  ]);
  const withoutBash = await worldWith({ answers: { first: '', name: '' } }).check();
  t.match(lines(withoutBash), [/skipped: .*bash/]);
  t.notMatch(lines(withoutBash, 'ok').join(), /TCP|UDP|resolve/);
});

t.test("the controller's next address is used if its name doesn't resolve", async (t) => {
  const checks = await worldWith({ answers: { first: '1', name: 'none' } }).check();
  t.match(checks, [{ ready: true, controller: '192.0.2.1:9898', address: '10.0.0.1' }]);
  t.match(lines(checks), [/warning: .*main.test doesn't resolve/, /warning: Names of other nodes/]);
  const cutOff = await worldWith({ answers: { first: 'none', name: 'none' } }).check(1, {
    controller: 'other.test',
  });
  t.match(lines(cutOff), [
    /problem: .*other.test doesn't resolve/,
    /problem: .*controller at other.test:9898/,
  ]);
});

t.test('500 hosts need a few probes each, and a few connections at a time', async (t) => {
  const world = new World();
  let [probes, mostConnections] = [0, 0];
  world.path = () => {
    probes += 1;
    mostConnections = Math.max(mostConnections, world.connections);
    return 'answered';
  };
  const checks = await world.check(500);
  t.same(lines(checks), []);
  t.equal(checks[499]?.name, 'h500');
  t.ok(probes <= 500 * 16, `${probes} probes`);
  t.equal(mostConnections, 16);
  t.match(world, { connections: 0, listeners: 0 });
});

t.test("partners come from the host's own site and from others", async (t) => {
  const candidates = [...'aaabbc'].map((site) => ({ site }));
  t.same(partnersOf({ site: 'b' }, candidates, 0, 3), [{ site: 'b' }, { site: 'a' }, { site: 'c' }]);
  t.same(partnersOf({ site: 'b' }, [], 1, 3), []);
});

t.test('a failure of the controller and an abort leave nothing open', async (t) => {
  const world = worldWith({
    path: () => {
      throw new Error('gone');
    },
  });
  await t.rejects(world.check(3), /gone/);
  await t.rejects(world.check(3, { signal: AbortSignal.abort(new Error('stopped')) }), /stopped/);
  t.match(world, { connections: 0, listeners: 0 });
});
