import { cpus } from 'node:os';
import t, { type Test } from 'tap';
import { describeLogins, type LoginOptions, type LoginReport } from '../../../../load/logins/report.js';
import type { NodeStatus } from '../../../cluster/database.js';
import { IdentityCluster } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import type { Host } from '../../../machine/host.js';

// examples/identity-cluster on three bare hosts, with people logging in all the time.
// SHOAL_LAB_RATE sets the logins per second, and SHOAL_LAB_ROTATIONS the number of key rotations.

t.setTimeout(3_600_000);
const perSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 3);
const rotations = Number(process.env['SHOAL_LAB_ROTATIONS'] || 10);
const identity = await IdentityCluster.start(['node1', 'node2', 'node3']);
const { checksums } = await keycloakFiles();
const { cluster } = identity;
const { lab, nodes } = cluster;
const first = lab.host('node1');
t.teardown(async () => {
  if (!t.passing()) console.error(await identity.journals());
  await cluster.destroy();
});

/** Work with a low priority, such as CI's simulations, counts as idle. */
function processorTimes(): { idle: number; all: number } {
  const times = cpus().map(({ times }) => times);
  const sum = (values: number[]): number => values.reduce((a, b) => a + b);
  return { idle: sum(times.map(({ idle, nice }) => idle + nice)), all: sum(times.flatMap(Object.values)) };
}

/** Logs in from before `work` until logins succeed after it, and prints the figures. */
async function during(
  t: Test,
  what: string,
  work: () => Promise<unknown>,
  options: Partial<LoginOptions> = {},
): Promise<LoginReport> {
  const before = processorTimes();
  const logins = await identity.startLogins({ perSecond, ...options });
  let report: LoginReport;
  try {
    await identity.works();
    await work();
    await lab.waitFor(inARow, { what: 'logins to work', timeoutMs: 300_000 });
  } finally {
    report = await logins.stop();
  }
  const { idle, all } = processorTimes();
  const busy = Math.round(100 - (100 * (idle - before.idle)) / (all - before.all));
  t.comment(`${what}: ${describeLogins(report)}; ${report.seconds.toFixed(0)} s, processor ${busy} %`);
  t.equal(report.refused, 0, 'no valid token is refused');
  t.ok(report.succeeded > 0, 'some logins succeed');
  return report;
}

/** Like `during`, for work that interrupts the logins in progress: those of ten seconds may fail. */
async function despite(t: Test, what: string, work: () => Promise<unknown>): Promise<void> {
  const { failed } = await during(t, what, work);
  t.ok(failed <= 10 * perSecond, 'few logins fail', { failed });
}

async function inARow(): Promise<true> {
  for (const _ of nodes) await identity.logIn();
  return true;
}

/** Waits until each database and Keycloak is ready. Returns the host of the primary. */
function settled(): Promise<Host> {
  const primary = async () => {
    await first.exec('keycloak-id status');
    const all = JSON.parse((await first.exec('postgresql-db status --json')).stdout) as NodeStatus[];
    const name = all.find(({ role }) => role === 'primary')?.node;
    return all.some(({ role }) => role === 'synchronous')
      ? nodes.find((node) => node.name === name)
      : undefined;
  };
  return lab.waitFor(primary, { what: 'all nodes to be ready', timeoutMs: 400_000, intervalMs: 3000 });
}

/** Also waits until the others have noticed, so that the report covers all effects. */
async function cutPower(host: Host): Promise<void> {
  await host.powerCut();
  const other = nodes.find((node) => node !== host) as Host;
  const isAlone = async () =>
    (await lab.fetch(`http://${other.address}:9001/metrics`)).body.includes('keycloak_cluster_size 2');
  await lab.waitFor(isAlone, { what: 'a cache cluster of two', timeoutMs: 180_000, intervalMs: 1000 });
}

t.test('one apply sets up three bare hosts', { bail: true }, async (t) => {
  const begun = performance.now();
  const seconds = (): string => ((performance.now() - begun) / 1000).toFixed(0);
  const applying = identity.apply({
    // The blueprint doesn't know this version's checksum.
    'services.id.params.version': '26.7.0',
    'services.id.params.sha256': checksums['26.7.0'],
    // Five minutes are three seconds here. Shortening them later would take five minutes.
    'signingKeys.demo': { cacheTime: '3s', tokenLifetime: '20s' },
    'services.id.params.realms.demo.definition.accessTokenLifespan': 20,
  });
  const isUp = () => first.exec('keycloak-id status --json | grep -q \'"problems": \\[\\]\'');
  await Promise.race([
    applying,
    lab.waitFor(isUp, { what: 'the first node', timeoutMs: 900_000, intervalMs: 3000 }),
  ]);
  await identity.works();
  t.comment(`three bare hosts: first login through a load balancer after ${seconds()} s`);
  await applying;
  t.comment(`all three nodes after ${seconds()} s; steps for a person: 1`);
  await t.resolves(identity.logIn({ protocol: 'saml' }), 'SAML works too');
});

t.test('steady logins succeed, and are counted and logged', async (t) => {
  await settled();
  // Three cold servers on two cores can't keep up with the steady rate.
  const isWarm = async () => {
    const reports = await Promise.all([...nodes, ...nodes].map(() => identity.logIn()));
    return reports.every(({ medianSeconds }) => medianSeconds < 2);
  };
  for (const _ of nodes) await lab.waitFor(isWarm, { what: 'fast logins', timeoutMs: 300_000 });
  const steady = await during(t, 'steady', () => new Promise((resolve) => setTimeout(resolve, 15_000)));
  t.equal(steady.failed, 0);
  await t.rejects(identity.logIn({ username: 'nobody' }), /password: status/);
  const pages = await Promise.all(nodes.map(({ address }) => lab.fetch(`http://${address}:9001/metrics`)));
  const total = (name: string): number =>
    pages.reduce(
      (sum, { body }) => sum + Number(new RegExp(`^keycloak_${name} (.*)`, 'm').exec(body)?.[1] ?? 0),
      0,
    );
  t.ok(total('logins_total') >= steady.succeeded && total('tokens_total') >= steady.succeeded);
  t.equal(total('failed_logins_total'), 1);
  t.equal(total('cluster_size'), 9, 'each node is in a cache cluster of three');
  const isLogged = async (source: string, text: string) =>
    (await cluster.shoal(['logs', '--source', source, '--grep', text])).stdout.includes(text);
  await lab.waitFor(() => isLogged('keycloak', 'user_not_found'), { what: 'the failed login in the logs' });
  await lab.waitFor(() => isLogged('postgresql', 'ready to accept'), { what: "the database's log" });
});

t.test('logins continue after kill -9 of a Keycloak', async (t) => {
  await despite(t, 'kill -9 of a Keycloak', async () => {
    await lab.host('node2').exec('systemctl kill --signal=KILL keycloak-id');
    await lab.waitFor(async () => (await identity.command(first, 'status')).code !== 0, { what: 'its end' });
    await settled();
  });
});

t.test("logins continue after a power cut of the database's primary", async (t) => {
  const primary = await settled();
  await despite(t, 'power cut of the primary, with its Keycloak and load balancer', () => cutPower(primary));
  await primary.boot();
});

t.test('logins continue after a power cut of a load balancer', async (t) => {
  const primary = await settled();
  const host = nodes.find((node) => node !== primary) as Host;
  await despite(t, 'power cut of a load balancer, with its Keycloak and replica', () => cutPower(host));
  await host.boot();
  await settled();
});

t.test('a node whose clock is three minutes ahead gets no logins', async (t) => {
  // Hosts share the kernel's clock, so only the monitor's is changed.
  const host = lab.host('node3');
  const file = '/etc/systemd/system/keycloak-id-monitor.service.d/clock.conf';
  const restart = 'systemctl daemon-reload && systemctl restart keycloak-id-monitor';
  await host.install('libfaketime');
  const library = (await host.exec('echo /usr/lib/*/faketime/libfaketimeMT.so.1')).stdout.trim();
  await host.write(file, `[Service]\nEnvironment=LD_PRELOAD=${library} FAKETIME=+3m\n`);
  await host.exec(restart);
  t.match(await identity.notice(/clock is 3 minutes ahead/), /node3: id is unhealthy.*"not yet valid"/);
  const isLeftOut = async () =>
    !(await first.read('/etc/haproxy/shoal-members.cfg')).includes(`${host.address}:8443`);
  await lab.waitFor(isLeftOut, { what: 'the load balancer to leave it out' });
  await host.exec(`rm ${file} && ${restart}`);
  await lab.waitFor(async () => !(await isLeftOut()), { what: 'its return', timeoutMs: 60_000 });
});

t.test('key rotations refuse no valid token', async (t) => {
  const rotate = async () => {
    for (let count = 0; count < rotations; count += 1)
      await cluster.shoal(['key', 'rotate', 'demo'], { timeoutMs: 300_000 });
  };
  const report = await during(t, `${rotations} key rotations`, rotate, { cacheSeconds: 3 });
  t.comment(
    `${report.keys.length} keys signed; ${report.refused} of ${report.checks} checks refused a valid token`,
  );
  t.equal(report.failed, 0);
  t.equal(report.keys.length, rotations + 1);
  await t.resolves(identity.logIn({ protocol: 'saml' }));
});

t.test('a rolling change of the configuration fails no login', async (t) => {
  const change = { 'services.id.params.settings': { 'log-level': 'info,org.infinispan:warn' } };
  t.equal((await during(t, 'rolling change', () => identity.apply(change))).failed, 0);
});

t.test('a patch upgrade fails no login', async (t) => {
  const upgrade = { 'services.id.params.version': '26.7.3', 'services.id.params.sha256': undefined };
  const report = await during(t, 'upgrade from 26.7.0 to 26.7.3', async () => {
    t.match(await identity.apply(upgrade), 'allows a rolling update');
  });
  t.equal(report.failed, 0);
  t.match((await identity.command(first, 'status')).text, /(26\.7\.3 +ready\s+.*){3}/s);
});

t.test('logins continue while one rollout restarts the databases and Keycloak', async (t) => {
  const change = {
    'services.db.params.settings': { shared_buffers: '200MB' },
    'services.id.params.settings': {},
  };
  await despite(t, 'database and Keycloak in one rollout', () => identity.apply(change));
});
