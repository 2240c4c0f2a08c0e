import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { run } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';

// Redis, its tunnel, OpenLDAP and Keycloak: frozen, on a disk that hangs, or serving only their present connections.

t.setTimeout(1_200_000);
const { installed } = await ensureDirectoryLayers();
const layers = { n1: installed, n2: installed, n3: installed, app: await ensurePostgresqlLayers() };
const cluster = await createCluster({
  nodes: Object.keys(layers),
  layers,
  volumes: { n1: '/mnt/volume', n2: '/mnt/volume', n3: '/mnt/volume' },
  binds: { '/mnt/mirror': (await keycloakFiles()).mirror },
});
const { lab } = cluster;
const app = lab.host('app');
const servers = cluster.nodes.filter((node) => node !== app);
t.teardown(async () => {
  const script = "journalctl -u 'redis-*' -u '*-monitor' -n 60 --no-pager | cut -c 1-300";
  if (!t.passing()) for (const node of cluster.nodes) console.error((await node.exec(script)).stdout);
  await cluster.destroy();
});

const password = 'the-password-of-all';
const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 15m, gate: { observe: 0s } }
create:
  certificates:
    inner: { hosts: [openldap.internal, redis.internal] }
    db: { hosts: [postgresql.internal] }
    app: { hosts: [keycloak.internal] }
services:
  cache:
    blueprint: redis
    nodes: [n1, n2, n3]
    params: { certificate: &inner { certificate: inner }, password: &password { secret: password }, settings: { maxclients: 50 } }
  ldap: { blueprint: openldap, nodes: [n1, n2], params: { certificate: *inner, adminPassword: *password, suffix: o=shop } }
  tunnel: { blueprint: redis-client, nodes: [app], params: { service: cache, certificate: &app { certificate: app } } }
  ldap-client: { blueprint: openldap-client, nodes: [app], params: { service: ldap, certificate: *app } }
`;
const identity = `  db:
    blueprint: postgresql
    nodes: [app]
    params: { certificate: { certificate: db }, databases: { keycloak: { password: *password } } }
  id:
    blueprint: keycloak
    nodes: [app]
    params:
      version: 26.7.3
      downloadFrom: ${await serveKeycloak(cluster)}
      javaOptions: ${JSON.stringify(javaOptions)}
      publicUrl: https://id.shop.test
      certificate: *app
      database: { address: { host: db }, port: 5432 }
      databasePassword: *password
      adminPassword: *password
      automationSecret: *password
`;

const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 90_000, intervalMs: 1000 });
const status = async () => (await cluster.shoal(['status'], { check: false })).stdout;
const reported = (text: string) => until(`"${text}"`, async () => (await status()).includes(text));
async function timed(what: string, work: Promise<unknown>): Promise<void> {
  const began = performance.now();
  await work;
  t.comment(`${what} after ${Math.round((performance.now() - began) / 1000)} s`);
}

/** Starts a fault of a unit, and returns what ends it. */
type Fault = (host: Host, unit: string, port: number) => Promise<() => Promise<unknown>>;
const freeze: Fault = async (host, unit) => {
  // All its processes, because Keycloak's main one is only a shell.
  await host.exec(`systemctl kill --signal=STOP ${unit}`);
  return () => host.exec(`systemctl kill --signal=CONT ${unit}`);
};
/** As the kernel does when a listener's queue is full. */
const dropNewConnections: Fault = async (host, _unit, port) => {
  const nft = (rules: string) => run(['ip', 'netns', 'exec', host.namespace, 'nft', rules]);
  await nft(
    `table inet fault { chain input { type filter hook input priority 0; tcp dport ${port} tcp flags == syn drop; }; }`,
  );
  return () => nft('delete table inet fault');
};
const faults = [
  { name: 'is frozen', start: freeze },
  { name: 'accepts no new connection', start: dropNewConnections },
];

const isPrimary = async (host: Host) =>
  (await lab.fetch(`http://${host.address}:8379/primary`)).status === 200;
const settledPrimary = () =>
  until('all of Redis', async () => {
    const { stdout } = await lab.host('n1').exec('redis-cache status --json');
    const rows = JSON.parse(stdout) as { node: string; role: string }[];
    return lab.host(rows.find(({ role }) => role === 'primary')?.node ?? '');
  });
const client = `import socket
def write():
    connection = socket.create_connection(("127.0.0.1", 16379), 2).makefile("rwb", 0)
    connection.write(b"AUTH ${password}\\r\\nINCR n\\r\\n")
    assert connection.readline() == b"+OK\\r\\n" and connection.readline().startswith(b":")
    return connection
`;
const isListed = async ({ address }: Host) =>
  (await app.read('/etc/shoal-openldap-client/ldap-client/servers.json')).includes(address);
const newClientWrites = () => until('a write', () => app.exec(['python3', '-c', `${client}write()`]));

t.test('it is set up', { bail: true }, async (t) => {
  const mount = 'mkdir /mnt/volume/$n /var/lib/shoal-$n; mount --bind /mnt/volume/$n /var/lib/shoal-$n';
  for (const host of servers) await host.exec(`set -e; for n in redis openldap; do ${mount}; done`);
  await cluster.shoal(['secret', 'set', 'password'], { input: password });
  await cluster.apply(spec, 'a test', { timeoutMs: 600_000 });
  await t.resolves(newClientWrites());
});

t.test('a full table of connections causes no failover of Redis', async (t) => {
  const primary = await settledPrimary();
  // With many questions at once, the monitor would need more connections than it has.
  const fill = `${client}
import subprocess, time, urllib.request
held = []
try:
    while True: held.append(write())
except (OSError, AssertionError): print(len(held))
for _ in range(20):
    time.sleep(1)
    for path in ("primary", "health"): urllib.request.urlopen("http://${primary.address}:8379/" + path)`;
  const asking = servers.map((host) =>
    host.exec('for n in $(seq 10); do redis-cache status; done', { check: false, timeoutMs: 120_000 }),
  );
  const filled = await app.exec(['python3', '-c', fill], { check: false, timeoutMs: 120_000 });
  t.match(filled, { code: 0, stdout: /^[234]\d\n/ });
  await Promise.all(asking);
  t.equal((await settledPrimary()).name, primary.name);
});

for (const { name, start } of faults) {
  t.test(`a primary of Redis that ${name} is reported and replaced`, async (t) => {
    const primary = await settledPrimary();
    t.teardown(await start(primary, 'redis-cache-server', 6379));
    await timed('a new client wrote', newClientWrites());
    await reported(start === freeze ? "Redis doesn't answer" : 'Redis accepts no new connections');
    await t.resolves(until('its demotion', async () => !(await isPrimary(primary))));
  });

  t.test(`an OpenLDAP that ${name} is reported, and leaves the clients' list`, async (t) => {
    const host = lab.host('n2');
    await until('the server', () => isListed(host));
    const end = await start(host, 'openldap-ldap', 636);
    await timed(
      'it left',
      until('it to leave', async () => !(await isListed(host))),
    );
    await reported(start === freeze ? 'slapd: ' : 'slapd accepts no new connections');
    await end();
    await t.resolves(until('its return', () => isListed(host)));
  });
}

t.test('a primary of Redis whose disk hangs is reported and replaced', async (t) => {
  const primary = await settledPrimary();
  t.teardown(() => primary.volume?.resume());
  await primary.volume?.hang();
  await timed('a new client wrote', newClientWrites());
  await timed('it was reported', reported('the disk of /var/lib/shoal-redis/cache hangs'));
  t.notOk(await isPrimary(primary));
  primary.volume?.resume();
  t.not((await settledPrimary()).name, primary.name);
});

t.test("an OpenLDAP whose disk hangs is reported, and leaves the clients' list", async (t) => {
  const host = lab.host('n2');
  t.teardown(() => host.volume?.resume());
  await until('the server', () => isListed(host));
  await host.volume?.hang();
  await timed(
    'it left',
    until('it to leave', async () => !(await isListed(host))),
  );
  await reported('the disk of /var/lib/shoal-openldap/ldap hangs');
  t.ok(await isListed(lab.host('n1')));
  host.volume?.resume();
  await t.resolves(until('its return', () => isListed(host)));
});

t.test('a frozen tunnel is reported and restarted', async (t) => {
  await settledPrimary();
  await newClientWrites();
  const children = `cat /proc/${await app.mainPid('redis-client-tunnel')}/task/*/children`;
  await app.freeze(Number((await app.exec(children)).stdout));
  await timed('a new client wrote', newClientWrites());
  await t.resolves(reported('stunnel accepted no new connections'));
});

t.test('a Keycloak that is frozen, or accepts no new connection, is unhealthy', async (t) => {
  await cluster.apply(spec + identity, 'a test', { timeoutMs: 900_000 });
  for (const { name, start } of faults) {
    const text = start === freeze ? "Keycloak doesn't answer" : 'Keycloak accepts no new connections';
    const end = await start(app, 'keycloak-id', 8443);
    await timed(`it ${name}: reported`, reported(text));
    await end();
    await t.resolves(until('its return', async () => !(await status()).includes('unhealthy')));
  }
});
