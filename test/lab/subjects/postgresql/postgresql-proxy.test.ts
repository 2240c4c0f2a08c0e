import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { NodeStatus } from '../../cluster/database.js';
import { startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';

// The same application twice on Debian 13: `shop` with the local proxy, and `peer` with a hand-written HAProxy in front of
// the same Patroni. A container with its own network uses the proxy too.

t.setTimeout(1_500_000);
const layer = await ensurePostgresqlLayers();
const layers = {
  ...{ db1: layer, db2: layer, db3: layer },
  app: await ensurePostgresqlLayers('trixie'),
  box: (await ensureContainersLayers()).installed,
};
const cluster = await createCluster({ nodes: Object.keys(layers), layers, containers: true });
const { lab, controller } = cluster;
const [app, box, databases] = [lab.host('app'), lab.host('box'), cluster.nodes.slice(0, 3)];
const shell = async (host: Host, command: string | string[]) =>
  (await host.exec(command, { check: false, timeoutMs: 120_000 })).stdout.trim();
t.teardown(async () => {
  for (const host of t.passing() ? [] : [app, box])
    console.error(await shell(host, 'journalctl -n 150 -u "shoal-[pc]*" -u shoal-app-shop -u shoal-agent'));
  await cluster.destroy();
});
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 1000 });

const { username, password, ca, push } = await startRegistry(box);
await cluster.shoal(['secret', 'set', 'registry'], { input: password });
const { name: image } = await push(await buildImage({ version: '1' }), 'web:1');
const program = readFileSync(
  join(import.meta.dirname, '../../../../lab/subjects/postgresql/pooled-app.py'),
  'utf8',
);
const viaProxy = { address: 'db', via: 'proxy' };
/** PostgreSQL answers this request for TLS with an S. */
const askDatabase = String.raw`(printf '\0\0\0\10\4\322\26\57'; busybox sleep 3) | busybox nc -w 2 $DB_HOST 9893 | busybox grep S`;

const application = (name: string, port: number, address: unknown) => ({
  blueprint: 'app',
  nodes: ['app'],
  params: {
    package: 'python3',
    command: ['python3', `/run/shoal-app/${name}/app.py`],
    files: { 'app.py': program },
    port,
    environment: {
      DATABASE_URL: {
        url: ['postgres://shop:', { secret: 'db' }, '@', address, `/shop?application_name=${name}`],
      },
    },
  },
});
const container = (network: string) => ({
  blueprint: 'container',
  nodes: ['box'],
  params: {
    ...{ image, registry: { username, password: { secret: 'registry' }, ca }, network, port: 8080 },
    entrypoint: ['/bin/busybox'],
    command: ['sh', '-c', 'exec /bin/web'],
    environment: { DB_HOST: { host: 'db', via: 'proxy' } },
  },
  tasks: { migrate: { command: ['sh', '-c', askDatabase], beforeRollout: true } },
});
const services: Record<string, object | undefined> = {
  db: {
    blueprint: 'postgresql',
    nodes: ['db1', 'db2', 'db3'],
    // For the checks of the hand-written HAProxy.
    publicPorts: [{ port: 8008, from: [app.address] }],
    params: { certificate: { certificate: 'db' }, databases: { shop: { password: { secret: 'db' } } } },
  },
  shop: application('shop', 8080, viaProxy),
  peer: application('peer', 8081, '127.0.0.1:5432'),
  lb: { blueprint: 'haproxy', nodes: ['app'], needs: ['shop'], params: { service: 'shop' } },
};

async function apply(changes: typeof services, check = true): Promise<string> {
  const spec = {
    cluster: 'shoal',
    rollout: { nodeDeadline: '10m', gate: { observe: '0s' } },
    create: { secrets: ['db'], certificates: { db: { hosts: ['postgresql.internal'] } } },
    services: Object.assign(services, changes),
  };
  const { stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'a test', {
    check,
    timeoutMs: 900_000,
  });
  return stdout + stderr;
}

/** Waits until it has a synchronous replica. */
const primary = () =>
  until('a primary', async () => {
    const asked = databases.find(({ running }) => running) ?? app;
    const nodes: NodeStatus[] = JSON.parse(await shell(asked, 'postgresql-db status --json'));
    const [first, second] = ['primary', 'synchronous'].map((wanted) =>
      nodes.find(({ role }) => role === wanted),
    );
    return first && second && lab.host(first.node);
  });
const query = async (host: Host, statement: string) =>
  (await host.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement, 'shop'])).stdout.trim();
const writes = (port: number) =>
  until(`a write at port ${port}`, async () => {
    return (await lab.fetch(`http://${app.address}:${port}/`, { method: 'POST' })).status === 200;
  });
const containerReaches = () =>
  until('the container', () =>
    shell(box, ['podman', 'exec', 'shoal-web', '/bin/busybox', 'sh', '-c', askDatabase]),
  );
const pids = () =>
  Promise.all([
    app.mainPid('shoal-app-shop'),
    app.mainPid('shoal-proxy-shop_db'),
    box.mainPid('shoal-container-web'),
  ]);
const proxyUnits = (host: Host) =>
  shell(host, 'systemctl list-units --plain --no-legend "shoal-proxy-*" | cut -d " " -f 1');

/** Sends 50 writes a second to each application while the primary changes, and prints what they saw. */
async function measure(t: Test, change: (primary: Host) => Promise<unknown>): Promise<void> {
  const [former, before] = [await primary(), await pids()];
  await query(former, 'truncate rows');
  const loads = [8080, 8081].map((port) =>
    startLabLoad(lab, {
      targets: [`http://${app.address}:${port}`],
      requestsPerSecond: 50,
      mix: [{ method: 'POST', path: '/' }],
      fresh: 1,
      timeoutMs: 60_000,
    }),
  );
  const bothWrite = async (host: Host) => {
    const recent = `select from rows where at > '${await query(host, 'select now()')}' group by name having count(*) > 100`;
    await until('writes', async () => (await query(host, `select count(*) from (${recent}) names`)) === '2');
    return host;
  };
  const work = async () => {
    await bothWrite(former);
    const open = await query(former, "select count(*) from pg_stat_activity where application_name = 'shop'");
    await change(former);
    return { open: Number(open), next: await bothWrite(await primary()) };
  };
  const working = work();
  await working.catch(() => {});
  const [own, peer] = await Promise.all(loads.map((load) => load.stop()));
  const { open, next } = await working;
  const gaps =
    'select name, extract(epoch from at - lag(at) over (partition by name order by at)) gap from rows';
  const longest = await query(next, `select max(gap) from (${gaps}) gaps group by name order by name`);
  const [peerGap = 0, gap = 0] = longest.split('\n').map(Number);
  t.comment(
    `${t.name}, with ${open} open connections: ${own?.strictFailures} of ${own?.requests} requests failed, gap ${gap.toFixed(1)} s; ` +
      `hand-written HAProxy: ${peer?.strictFailures} of ${peer?.requests}, gap ${peerGap.toFixed(1)} s; ratio ${(gap / peerGap).toFixed(2)}`,
  );
  t.not(next.name, former.name);
  if (former.running) t.ok(own && own.strictFailures <= open, 'at most one failure for each open connection');
  t.same(await pids(), before, 'nothing has restarted');
  await containerReaches();
}

t.test('the proxy serves a unit beside a load balancer', { bail: true }, async (t) => {
  await apply({});
  await query(await primary(), 'set role shop; create table rows (name text, at timestamptz)');
  // Patroni's own example checks every 3 s, with fall 3 and rise 2. This one is faster.
  await app.write(
    '/root/peer.cfg',
    `listen db
  bind :5432
  timeout client 30m
  timeout server 30m
  timeout connect 1s
  timeout check 2s
  option redispatch 1
  option httpchk GET /primary
  default-server check check-ssl verify none port 8008 inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
${databases.map(({ name, address }) => `  server ${name} ${address}:5432\n`).join('')}`,
  );
  await app.exec('systemd-run haproxy -db -n 1000 -f /root/peer.cfg');
  await t.resolves(Promise.all([writes(80), writes(8081)]));
  t.match(
    (await cluster.shoal(['logs', '--service', 'shop', '--source', 'proxy-db'])).stdout,
    'the primary is',
  );
});

t.test('a new proxy that finds no primary fails the change, and says why', async (t) => {
  await box.exec(
    'nft "add table inet x; add chain inet x out { type filter hook output priority 0; tcp dport 8009 drop; }"',
  );
  t.match(await apply({ web: container('bridge') }, false), /finds no primary of db.*port 8009/s);
  t.equal(await proxyUnits(box), '');
  await box.exec('nft delete table inet x');
});

t.test('it serves a container and its migration, but no neighbor of the host', { bail: true }, async (t) => {
  await apply({});
  await containerReaches();
  const host = await shell(box, `podman exec shoal-web /bin/busybox sh -c 'echo $DB_HOST'`);
  await app.exec(`ip route add ${host} via ${box.address}`);
  t.match(await shell(app, `psql -w -h ${host} -p 9893 2>&1`), /Connection refused/);
});

t.test('a planned switchover', (t) =>
  measure(t, () => cluster.shoal(['service', 'run', 'db', 'switchover'], { timeoutMs: 180_000 })),
);

t.test('a power cut, without controller and agents', async (t) => {
  await until('all replicas', () => lab.host('db1').exec('postgresql-db status'));
  await controller.exec('systemctl stop shoal-controller');
  for (const host of [app, box]) await host.exec('systemctl disable --now shoal-agent');
  await measure(t, (former) => former.powerCut());
});

t.test('it starts at boot and after a crash, without the agent', async (t) => {
  // Unlike a real host, one of the lab keeps its rules and routes.
  await box.exec('nft flush ruleset && ip route flush table local root 247.0.0.0/8');
  for (const host of [app, box]) await host.powerCut();
  for (const host of cluster.nodes.filter(({ running }) => !running)) await host.boot();
  await containerReaches();
  await writes(80);
  await app.exec('systemctl kill -s KILL shoal-proxy-shop_db');
  await t.resolves(writes(80));
  await controller.exec('systemctl start shoal-controller');
  for (const host of [app, box]) await host.exec('systemctl enable --now shoal-agent');
});

t.test('the status reports a frozen proxy', async (t) => {
  const isReported = async () => /proxy to db doesn't answer/.test(await shell(controller, 'shoal status'));
  const pid = await app.mainPid('shoal-proxy-shop_db');
  await app.freeze(pid);
  await until('the warning', isReported);
  await app.thaw(pid);
  await t.resolves(until('its end', async () => !(await isReported())));
});

t.test('a proxy ends with its last use', async (t) => {
  await apply({ shop: application('shop', 8080, { address: 'db' }), web: container('host') });
  t.equal(await proxyUnits(app), '');
  t.equal(await proxyUnits(box), 'shoal-proxy-web_db.service\nshoal-proxy-web_db.socket');
  await Promise.all([writes(80), containerReaches()]);
  await apply({ web: undefined });
  t.equal(await proxyUnits(box), '');
});
