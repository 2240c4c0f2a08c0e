import type { StatusView } from '@shoal/common';
import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';
import { setLifetime } from '../outage/outage-lifetime.js';

// PostgreSQL with a frozen server, with expired certificates, and with an application on nodes without a lease.

t.setTimeout(1_200_000);
const database = await DatabaseCluster.start();
const { cluster } = database;
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals(), await cluster.journals());
  await cluster.destroy();
});
const nodes = ['db2', 'db3', 'db4'];
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 1000 });
const isPrimary = async (node: string) =>
  (await lab.fetch(`http://${lab.host(node).address}:8009/primary`)).status === 200;

const application = `  shop:
    blueprint: app
    nodes: [${nodes}, lb]
    params:
      package: python3
      command: [python3, -m, http.server, "8080"]
      port: 8080
      environment: { DATABASE: { address: db } }
    tasks:
      report: { command: ["true"], schedule: "@yearly" }
`;

t.test('it is set up', { bail: true }, async (t) => {
  const spec = databaseSpec({ nodes: nodes.join(), params: '', more: application });
  await cluster.apply(spec, 'a test', { timeoutMs: 600_000 });
  await t.resolves(
    until('the database', () => database.query('create table rows (id int primary key, text text)')),
  );
});

t.test('a primary that accepts no new connection is reported and replaced', async (t) => {
  const { primary, synchronous } = await database.settled('db2');
  const host = lab.host(primary);
  const { longestGap, lost } = await database.writeDuring(async () => {
    await host.freeze(
      Number((await host.exec('head -n 1 /var/lib/postgresql/shoal-db/data/postmaster.pid')).stdout),
    );
    const began = performance.now();
    const health = async () => (await lab.fetch(`http://${host.address}:8009/health`)).body;
    await until('its health to fail', async () => (await health()).includes('accepts no new connections'));
    await until('the failover', () => isPrimary(synchronous));
    t.comment(`replaced after ${Math.round((performance.now() - began) / 1000)} s`);
  });
  t.comment(`${longestGap.toFixed(1)} s without a write`);
  t.equal(lost, 0);
  t.equal((await database.settled('db2')).primary, synchronous, 'the former primary returns as a replica');
});

t.test('a full table of connections causes no failover', async (t) => {
  const { primary } = await database.settled('db2');
  const fill = `import psycopg2, time
held = []
try:
    while True: held.append(psycopg2.connect(dbname="postgres"))
except psycopg2.Error as error: print(error)
time.sleep(15)`;
  const host = lab.host(primary);
  const pid = await host.mainPid('postgresql-db');
  t.match(
    (await host.exec(['runuser', '-u', 'postgres', '--', 'python3', '-c', fill], { timeoutMs: 120_000 }))
      .stdout,
    'too many clients',
  );
  t.equal(await host.mainPid('postgresql-db'), pid);
  t.equal((await database.settled('db2')).primary, primary);
});

t.test('without a lease, an address follows the primary and a task moves', { bail: true }, async (t) => {
  await controller.exec(
    `echo 'leaseTtl: 60s' >> /etc/shoal/controller.yaml && systemctl restart shoal-controller`,
  );
  const leases = async () =>
    (await Promise.all(cluster.nodes.map((node) => cluster.node(node)))).map(
      ({ lease }) => lease?.expiresAt ?? Number.NaN,
    );
  await until('short leases', async () => (await leases()).every((end) => end < Date.now() + 120_000));
  await controller.exec('systemctl stop shoal-controller');
  const hosts = [...nodes, 'lb'].map((name) => lab.host(name));
  for (const host of hosts)
    await until(`${host.name} to degrade`, async () =>
      (await host.exec('shoal status --local', { check: false })).stdout.includes('not in the gossip'),
    );

  const lb = lab.host('lb');
  const address = async () =>
    /DATABASE=([\d.]+)/.exec(await lb.read(`/proc/${await lb.mainPid('shoal-app-shop')}/environ`))?.[1];
  const { primary, synchronous } = await database.settled('db2');
  t.equal(await address(), lab.host(primary).address);
  await lab.host(primary).powerCut();
  const began = performance.now();
  await until('the new address', async () => (await address()) === lab.host(synchronous).address);
  t.comment(
    `the application had the new primary ${Math.round((performance.now() - began) / 1000)} s after the power cut`,
  );
  await lab.host(primary).boot();
  await database.settled(synchronous);

  const chosen = async () => {
    const running = hosts.filter((host) => host.running);
    const marks = await Promise.all(
      running.map((host) => host.exec('ls /run/shoal-task*/*.chosen', { check: false })),
    );
    const found = running.filter((_, at) => marks[at]?.code === 0);
    return found.length === 1 ? found[0] : undefined;
  };
  const first = await until('one node for the task', chosen);
  await first.powerCut();
  t.not(await until('another node for the task', chosen), first);
  await first.boot();
  await until('the first to take it back', async () => (await chosen()) === first);
});

t.test('with the controller back, expired certificates are replaced, also after a reboot', async (t) => {
  await setLifetime(controller, 'db', 40 / 86_400);
  await controller.exec('systemctl start shoal-controller');
  const isValid = async (node: string, seconds: number) =>
    (
      await lab
        .host(node)
        .exec(`openssl x509 -checkend ${seconds} -in /etc/shoal-postgresql/db/node.pem`, { check: false })
    ).code === 0;
  for (const node of nodes) await until('a short certificate', async () => !(await isValid(node, 60)));
  const { primary } = await database.settled('db2');
  await controller.exec('systemctl stop shoal-controller');
  for (const node of nodes) await until('its expiry', async () => !(await isValid(node, 0)));
  await lab.host(primary).powerCut();
  await lab.host(primary).boot();
  await until('the warning', async () =>
    (await lab.host(primary).exec('shoal status --local', { check: false })).stdout.includes(
      'certificate db has expired',
    ),
  );
  await setLifetime(controller, 'db', 30);
  await controller.exec('systemctl start shoal-controller');
  const began = performance.now();
  await until('a write', () => database.query("insert into rows values (1, 'back') on conflict do nothing"));
  t.comment(
    `writes resumed ${Math.round((performance.now() - began) / 1000)} s after the controller's start`,
  );
  await database.settled('db2');
  await t.resolves(
    until('all nodes', async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 5),
  );
});
