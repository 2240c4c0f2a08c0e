import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TaskRunView } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { procedure } from '../../cluster/procedure.js';
import { type CommandResult, run } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';

// examples/miniflux under 100 requests/s. Commands on nodes only observe.

t.setTimeout(1_500_000);
const root = join(import.meta.dirname, '../../../../..');
const example = readFileSync(join(root, 'examples/miniflux/cluster.yaml'), 'utf8');
const built = await run([process.execPath, join(root, 'scripts/programs/miniflux.mjs')], {
  timeoutMs: 900_000,
});
const programs: Record<'2.3.5' | '2.3.6', string> = JSON.parse(built.stdout);
const layer = await ensurePostgresqlLayers();
const cluster = await createCluster({ layers: { node1: layer, node2: layer, node3: layer } });
const { lab, controller, nodes } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

const password = `it's "geheim" äöü $x`;
const patiently = { timeoutMs: 600_000 };
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 1000 });
await controller.write('/root/cluster.yaml', example);

async function release(
  program: Buffer,
  check = true,
  script = 'shoal deploy feeds miniflux-linux-amd64',
): Promise<CommandResult> {
  await controller.exec('cat > /root/miniflux-linux-amd64', { input: program });
  return controller.exec(`cd /root\n${script}`, { check, input: password, ...patiently });
}

/** Returns the session's cookie. A login writes to the database, so it fails with a replica. */
async function logIn(origin: string): Promise<string> {
  const cookie = ({ headers }: { headers: Record<string, string> }) =>
    headers['set-cookie']?.split(';')[0] ?? '';
  const page = await lab.fetch(`${origin}/`);
  const csrf = /name="csrf" value="(.*?)"/.exec(page.body)?.[1] ?? '';
  const answer = await lab.fetch(`${origin}/login`, {
    method: 'POST',
    headers: { cookie: cookie(page), 'content-type': 'application/x-www-form-urlencoded' },
    body: `${new URLSearchParams({ csrf, username: 'admin', password })}`,
  });
  if (answer.headers['location'] !== '/unread') throw new Error(`${origin}: status ${answer.status}`);
  return cookie(answer);
}

let session = '';
const version = async ({ address }: Host) => {
  const { body } = await lab.fetch(`http://${address}:8080/about`, { headers: { cookie: session } });
  return /releases\/tag\/([\d.]+)/.exec(body)?.[1];
};
const query = async (node: Host, statement: string) =>
  (await node.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement, 'feeds'])).stdout.trim();
const migrations = async () =>
  (await cluster.ask<TaskRunView[]>('task', 'runs', 'feeds', 'migrate')).map(({ result }) => result);
const pids = () => Promise.all(nodes.map((node) => node.mainPid('shoal-app-feeds')));
const running = () => nodes.filter((node) => node.running);

const primary = (): Promise<Host> =>
  until('a primary', async () => {
    const answers = await Promise.all(running().map((node) => query(node, 'select pg_is_in_recovery()')));
    return running()[answers.indexOf('f')];
  });

/** Waits until each node's application writes to a new primary, and each load balancer serves it. */
async function followsFrom(t: Test, former: Host): Promise<void> {
  const next = await primary();
  t.not(next.name, former.name, 'there is a new primary');
  for (const { address } of running())
    for (const port of [8080, 80])
      await until(`a login at ${address}:${port}`, () => logIn(`http://${address}:${port}`));
  const clients = await query(
    next,
    "select distinct host(client_addr) from pg_stat_activity where usename = 'feeds'",
  );
  t.same(
    clients.split('\n').sort(),
    running()
      .map(({ address }) => address)
      .sort(),
    'all nodes are connected to it',
  );
}

/**
 * Prints and returns the number of failed requests. Nine of ten read from the database, and one writes to it. Most read
 * only the session: 90 pages per second would leave the two cores of all hosts no time for a restart.
 */
async function failuresDuring(t: Test, work: () => Promise<unknown>, balancers = nodes): Promise<number> {
  const load = startLabLoad(lab, {
    targets: balancers.map(({ address }) => `http://${address}`),
    requestsPerSecond: 100,
    // Requests wait for a new primary.
    timeoutMs: 30_000,
    mix: [
      { path: '/unread', headers: { cookie: session }, weight: 2 },
      { path: '/manifest.json', headers: { cookie: session }, weight: 7 },
      { path: '/' },
    ],
  });
  try {
    await work();
  } catch (error) {
    await load.stop();
    throw error;
  }
  const report = await load.stop();
  t.comment(`${t.name}: ${describeLoad(report)}`);
  return report.standardFailures;
}

t.test('a spec of at most 30 lines sets it up', { bail: true }, async (t) => {
  t.ok(example.trimEnd().split('\n').length <= 30);
  const steps = procedure('An application with a database', {}, '../examples/miniflux/README.md');
  await release(readFileSync(programs['2.3.5']), true, steps('shoal deploy'));
  for (const { address } of nodes) session = await until('a login', () => logIn(`http://${address}`));
  t.same(await Promise.all(nodes.map(version)), ['2.3.5', '2.3.5', '2.3.5']);
});

t.test('an upgrade with a migration', async (t) => {
  const schema = async () => Number(await query(await primary(), 'select version from schema_version'));
  const before = await schema();
  t.equal(await failuresDuring(t, () => release(readFileSync(programs['2.3.6']))), 0);
  t.equal(await schema(), before + 2);
  t.same(await migrations(), ['succeeded', 'succeeded'], 'one for each version');
  t.same(await Promise.all(nodes.map(version)), ['2.3.6', '2.3.6', '2.3.6']);
});

t.test('a broken release', async (t) => {
  // With this typo in a route, it still migrates, but panics when it starts to serve.
  const program = readFileSync(programs['2.3.6']);
  program.write('GET {', program.indexOf('GET /healthcheck'));
  const breakAndRestore = async () => {
    t.match(await release(program, false), { code: 7, stderr: /node1 failed \(feeds\/(health|run)\)/ });
    t.same(await Promise.all(nodes.map((node) => version(node).catch(() => 'down'))), [
      'down',
      '2.3.6',
      '2.3.6',
    ]);
    await cluster.shoal(['revision', 'restore', '2', '--past-migrations'], patiently);
  };
  t.equal(await failuresDuring(t, breakAndRestore), 0);
  t.equal((await migrations()).length, 3, 'the restore ran none');
  t.same(await Promise.all(nodes.map(version)), ['2.3.6', '2.3.6', '2.3.6']);
});

t.test('a rolling restart', async (t) => {
  const before = await pids();
  t.equal(await failuresDuring(t, () => cluster.shoal(['service', 'restart', 'feeds'], patiently)), 0);
  for (const [at, pid] of (await pids()).entries()) t.not(pid, before[at]);
});

t.test('a switchover', async (t) => {
  const former = await primary();
  const before = await pids();
  let open = 0;
  const failures = await failuresDuring(t, async () => {
    open = Number(await query(former, "select count(*) from pg_stat_activity where usename = 'feeds'"));
    await cluster.shoal(['service', 'run', 'db', 'switchover'], patiently);
    await followsFrom(t, former);
  });
  t.ok(failures <= open, `at most one failure for each of ${open} open connections`);
  t.same(await pids(), before, 'nothing has restarted');
});

t.test('a failover without the controller', async (t) => {
  await until('a synchronous replica', () => cluster.shoal(['service', 'run', 'db', 'status']));
  const former = await primary();
  await controller.exec('systemctl stop shoal-controller');
  const cut = async () => {
    await former.powerCut();
    await followsFrom(t, former);
  };
  await failuresDuring(
    t,
    cut,
    nodes.filter((node) => node !== former),
  );
});
