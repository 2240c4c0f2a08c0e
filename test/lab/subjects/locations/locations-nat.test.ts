import t from 'tap';
import { run } from '../../machine/command.js';
import { filesSubject } from '../directory/directory-files-subject.js';
import { DirectoryLab, described } from '../directory/directory-lab.js';
import { openldapSubject } from '../directory/directory-openldap-subject.js';
import { redisSubject } from '../directory/directory-redis-subject.js';

// The built-in blueprints on three hosts, of which two don't have the address that the others use.

t.setTimeout(1_200_000);
const nodes = ['n1', 'n2', 'n3'];
const sites = { cloud: { hosts: ['n1', 'n2'], nat: '172.31.0' } };
const directory = await DirectoryLab.start(nodes, [], [], sites);
const { cluster } = directory;
const { lab } = cluster;
const [n1, n2] = [lab.host('n1'), lab.host('n2')];
t.teardown(async () => {
  if (!t.passing())
    for (const units of ['shoal-agent', 'openldap-*', 'redis-*', 'files-*'])
      console.error(await directory.journals(units));
  await cluster.destroy();
});
const [ldap, redis, files] = [openldapSubject(directory), redisSubject(directory), filesSubject(directory)];
const subjects = [ldap, redis, files];

const web = {
  secrets: [],
  certificates: [],
  services: `shop:
  blueprint: app
  nodes: [${nodes}]
  params:
    package: python3
    command: [python3, -m, http.server, "8090", --directory, /etc]
    port: 8090
    healthPath: /hostname
edge:
  blueprint: haproxy
  nodes: [n1]
  params: { service: shop, backendPort: 8090, listenOn: node }
front:
  blueprint: nginx-lb
  nodes: [n2]
  params: { service: shop, backendPort: 8090, listenPort: 8000, listenOn: node }
page:
  blueprint: nginx
  nodes: [n1]
  params: { listenPort: 8080, listenOn: node, body: page }
`,
};

t.test('a plan refuses floating addresses behind NAT', { timeout: 200_000 }, async (t) => {
  await cluster.controller.write(
    '/root/refused.yaml',
    `cluster: shoal
services:
  page: { blueprint: nginx, nodes: [n1, n3], params: { listenPort: 8080, listenOn: node } }
  edge: { blueprint: haproxy, nodes: [n2], params: { service: page } }
  floating: { blueprint: keepalived, nodes: [n2], params: { service: edge, addresses: [172.31.0.200] } }
`,
  );
  const plan = ['plan', '/root/refused.yaml', '--on-nodes'];
  const { code, stdout, stderr } = await cluster.shoal(plan, { check: false, timeoutMs: 180_000 });
  t.comment(stdout + stderr);
  t.equal(code, 7);
  t.notMatch(stdout, /can't be opened at/);
  t.match(stdout, /refused: .*Floating addresses .VRRP. don't work through NAT/);
});

t.test(
  'the services start, and check themselves without a hairpin',
  { bail: true, timeout: 800_000 },
  async (t) => {
    const dropOwn = (address: string) =>
      `table ip hairpin { chain out { type filter hook output priority -200; ip daddr ${address} drop; }; }`;
    const nft = (host: typeof n1, rules: string) =>
      run(['ip', 'netns', 'exec', host.namespace, 'nft', rules]);
    // Sentinel reaches the Redis of its own node as it does the others, so that comes later.
    for (const host of [n1, n2]) await nft(host, dropOwn(host.address));

    await directory.apply([ldap.spec(nodes), files.spec(nodes)]);
    await ldap.settled(nodes);
    for (const host of [n1, n2]) await nft(host, 'delete table ip hairpin');
    await directory.apply([...subjects.map((subject) => subject.spec(nodes)), web]);
    await Promise.all(subjects.map((subject) => subject.settled(nodes)));
    t.comment((await cluster.shoal(['status'], { check: false })).stdout);
  },
);

t.test('both load balancers reach all instances', async (t) => {
  for (const origin of [`http://${n1.address}`, `http://${n2.address}:8000`]) {
    const seen = new Set<string>();
    const hasAll = async () => seen.add((await lab.fetch(`${origin}/hostname`)).body.trim()).size >= 3;
    await lab.waitFor(hasAll, { what: `three instances behind ${origin}` });
    t.same([...seen].sort(), nodes);
  }
  t.match((await lab.fetch(`http://${n1.address}:8080/`)).body, 'page');
});

t.test(
  'writes reach all nodes, also while each becomes the primary of Redis',
  { timeout: 400_000 },
  async (t) => {
    const switchovers = async (): Promise<void> => {
      for (const node of ['n3', 'n1', 'n2']) {
        const isDone = async () => (await redis.command('n1', 'switchover', node)).code === 0;
        await lab.waitFor(isDone, { what: `a switchover to ${node}`, timeoutMs: 60_000, intervalMs: 2000 });
        t.equal(await redis.primary(['n2']), node);
      }
    };
    await subjects.reduce(
      (inner, subject) => async () => {
        const seen = await subject.loadDuring(inner, nodes);
        t.ok(seen.confirmed > 0 && seen.lost === 0, `${subject.name}: ${described(seen)}`);
      },
      switchovers,
    )();
  },
);

t.test('Sentinel replaces a primary behind NAT', { timeout: 200_000 }, async (t) => {
  await redis.settled(nodes);
  const { lost } = await redis.loadDuring(() => n2.powerCut(), ['n1', 'n3']);
  t.not(await redis.primary(['n1']), 'n2');
  t.comment(`${lost} writes lost`);
});
