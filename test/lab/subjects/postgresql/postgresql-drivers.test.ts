import t, { type Test } from 'tap';
import { parse } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import type { NodeStatus } from '../../cluster/database.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';
import { drivers, driversGuide, ensureDriverPrograms, ensureDriversLayers } from './drivers.js';

// The guide's programs with the guide's references, the recipe's application and a container. The database only accepts
// TLS, and none of its clients' hosts has a certificate of its own.

const layer = await ensurePostgresqlLayers();
const layers = {
  ...{ db1: layer, db2: layer, db3: layer },
  app: await ensureDriversLayers(),
  box: (await ensureContainersLayers()).installed,
};
const binds = { '/opt/drivers': await ensureDriverPrograms() };
const cluster = await createCluster({ nodes: Object.keys(layers), layers, binds, containers: true });
const { lab, controller } = cluster;
const [app, box, databases] = [lab.host('app'), lab.host('box'), cluster.nodes.slice(0, 3)];
const shell = async (host: Host, command: string | string[]) => {
  const { stdout, stderr } = await host.exec(command, { check: false, timeoutMs: 400_000 });
  return (stdout + stderr).trim();
};
const printJournals = async () => {
  for (const host of [app, box])
    console.error(await shell(host, 'journalctl -n 80 -u "shoal-*" | cut -c 1-300'));
};
t.afterEach((t) => t.passing() || printJournals());
t.teardown(() => cluster.destroy());
const until = <T>(what: string, find: () => Promise<T>, timeoutMs = 120_000) =>
  lab.waitFor(find, { what, timeoutMs, intervalMs: 500 });

const reference = (heading: string): object => parse(procedure(heading, {}, driversGuide)('_URL: {'));
const password = { secret: 'db-password' };
const byHand = {
  url: ['postgres://shop:', password, '@', { address: 'db', via: 'proxy' }, '/shop?sslmode=require'],
};
const application = (environment: object) => ({
  blueprint: 'app',
  nodes: ['app'],
  params: {
    packages: ['default-jre-headless'],
    package: 'python3',
    command: ['python3', '-m', 'http.server', '8080'],
    port: 8080,
    environment,
  },
});
const services = {
  db: {
    blueprint: 'postgresql',
    nodes: databases.map(({ name }) => name),
    params: { certificate: { certificate: 'db' }, databases: { shop: { password } } },
  },
  shop: application({ BY_HAND: byHand }),
};

function apply(changes: object): Promise<unknown> {
  const spec = {
    cluster: 'shoal',
    rollout: { strategy: 'all-at-once', nodeDeadline: '5m', gate: { observe: '0s' } },
    create: { certificates: { db: { hosts: ['postgresql.internal'] } } },
    services: Object.assign(services, changes),
  };
  return cluster.apply(JSON.stringify(spec), 'a test', { timeoutMs: 400_000 });
}

/** Runs a command with the user and the variables of `shop`. */
const asShop = (...command: string[]) =>
  shell(app, [
    ...'systemd-run -qP --wait -p User=app-shop --working-directory /opt/drivers'.split(' '),
    ...['-p', 'EnvironmentFile=/etc/shoal-app/shop/environment', 'env', ...command],
  ]);

/** Waits until it has a synchronous replica. */
const primary = () =>
  until('a primary', async () => {
    const asked = databases.find(({ running }) => running) ?? app;
    const { stdout } = await asked.exec('postgresql-db status --json', { check: false });
    const nodes: NodeStatus[] = JSON.parse(stdout);
    const [first, second] = ['primary', 'synchronous'].map((wanted) =>
      nodes.find(({ role }) => role === wanted),
    );
    return first && second && lab.host(first.node);
  });

/** Only a connection with TLS is offered a login. The proxy's address is taken from the URL. */
const startLogin = String.raw`host=$(echo "$DATABASE_URL" | busybox sed 's/.*@//; s/:.*//')
(printf '\0\0\0\23\0\3\0\0user\0shop\0\0'; busybox sleep 3) | busybox nc -w 2 $host 9893 | busybox strings`;

async function allConnect(t: Test): Promise<void> {
  for (const { name, command } of drivers) t.equal(await asShop(...command.split(' ')), 'shop', name);
  const byHandWorks = `import os, psycopg; print(psycopg.connect(os.environ["BY_HAND"]).pgconn.ssl_in_use)`;
  t.equal(await asShop('python3', '-c', byHandWorks), 'True', 'a URL that is joined by hand');
  const inContainer = ['podman', 'exec', 'shoal-web', '/bin/busybox', 'sh', '-c', startLogin];
  t.equal(await shell(box, inContainer), 'SCRAM-SHA-256', 'a container');
  t.equal(await shell(app, ['node', '-e', requestPage]), 'connected', "the recipe's application");
}
const requestPage = `fetch('http://${app.address}:8081/').then((answer) => answer.text()).then(console.log)`;

const programs = () =>
  Promise.all([
    app.mainPid('shoal-app-shop'),
    app.mainPid('shoal-app-news'),
    box.mainPid('shoal-container-web'),
  ]);

t.test('the references replace no proxy that a service already has', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'db-password'], { input: `it's "p@ss:w/örd" +?#&=100%` });
  const pushing = startRegistry(box).then(async ({ push, username, password, ca }) => {
    const { name } = await push(await buildImage({ version: '1' }), 'web:1');
    await cluster.shoal(['secret', 'set', 'registry'], { input: password });
    return { image: name, registry: { username, password: { secret: 'registry' }, ca } };
  });
  const [source] = await Promise.all([pushing, apply({})]);
  const before = await app.mainPid('shoal-proxy-shop_db');
  const url = reference('Give it the URL');
  await apply({
    shop: application({ BY_HAND: byHand, ...url, ...reference('Java') }),
    web: {
      blueprint: 'container',
      nodes: ['box'],
      params: { ...source, network: 'bridge', port: 8080, secretEnvironment: url },
    },
  });
  t.equal(await app.mainPid('shoal-proxy-shop_db'), before);
  const logs = () => shell(controller, 'shoal logs --service shop --source tls-proxy-db');
  await until("the proxy's log", async () => (await logs()).includes('the primary is'));
});

t.test('the recipe adds an application with pg', async (t) => {
  const output = await shell(
    controller,
    `set -e; mkdir /root/news; cd /root/news; cp /opt/drivers/server.cjs .
    shoal init application --name news --nodes app database=db host=news.example upload=. packages=nodejs \
      command='node server.cjs' environment=NODE_PATH=/opt/drivers/node_modules -o ../news.yaml
    shoal apply --yes ../news.yaml`,
  );
  t.match(output, 'succeeded');
});

t.test('all drivers connect', allConnect);

/** Holds a session with each URL, and prints after how many seconds without the network each one ends. */
const awaitLoss = `
import os, pathlib, select, sys, time, psycopg
ready, cut = pathlib.Path("/tmp/ready"), pathlib.Path("/tmp/cut")
open = {psycopg.connect(os.environ[name], keepalives=0): f"{name} {kind}"
        for name in ("DATABASE_URL", "BY_HAND") for kind in sys.argv[1:]}
ready.touch()
while not cut.exists(): time.sleep(0.05)
began = cut.stat().st_mtime
for connection, name in open.items():
    if name.endswith("sending"): connection.pgconn.send_query(b"select 1")
while open and time.time() < began + 60:
    for connection in select.select(list(open), [], [], 1)[0]:
        print(f"{open.pop(connection)} closed after {time.time() - began:.1f} s")
`;

/** `packets`: an nftables match for what the host of the applications no longer receives. */
async function loseNetwork(t: Test, packets: string, kinds: string[]): Promise<void> {
  await app.exec('rm -f /tmp/ready /tmp/cut');
  const waiting = asShop('python3', '-c', awaitLoss, ...kinds);
  await until('the sessions', () => app.exec('test -e /tmp/ready'));
  await app.exec(
    `nft "add table inet x; add chain inet x in { type filter hook input priority 0; ${packets} drop; }"; touch /tmp/cut`,
  );
  const printed = await waiting;
  await app.exec('nft delete table inet x');
  t.equal(printed.match(/closed after/g)?.length, 2 * kinds.length);
  t.comment(printed);
}

t.test('a proxy probes idle connections, and closes those that a firewall has forgotten', (t) =>
  loseNetwork(t, 'tcp sport 5432', ['idle']),
);

t.test('a proxy closes the connections to a lost host, also with unacknowledged data', (t) =>
  loseNetwork(t, `ip saddr { ${databases.map(({ address }) => address).join(', ')} }`, ['idle', 'sending']),
);

t.test('all drivers connect after a failover, and no program has restarted', async (t) => {
  const [former, before] = [await primary(), await programs()];
  await former.powerCut();
  t.not((await primary()).name, former.name);
  await allConnect(t);
  t.same(await programs(), before);
});

t.test('a proxy loads a renewed CA, and no program restarts', async (t) => {
  const before = await programs();
  await cluster.shoal(['certificate', 'renew-ca', '--yes']);
  await until('the restart', () => app.exec('journalctl -u shoal-proxy-shop_db_tls | grep "renewed CA"'));
  await until('a connection', async () => (await asShop('./pgx')) === 'shop');
  t.same(await programs(), before);
});
