import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NodeView, type Plan, type StatusView, sha256, version } from '@shoal/common';
import t from 'tap';
import { parse, stringify } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packageFiles, packagesDirectory } from '../../cluster/shoal.js';
import { run } from '../../machine/command.js';
import { ensureGitLayers, settled, startGitServer } from '../git/git-server.js';

// A cluster from the packages of 0.3.0 follows Git, and runs Miniflux with PostgreSQL behind a route with a password.
// It is upgraded to this version under load.

t.setTimeout(1_500_000);
const root = join(import.meta.dirname, '../../../../..');
const built = await run([process.execPath, join(root, 'scripts/programs/miniflux.mjs')], {
  timeoutMs: 900_000,
});
const program = readFileSync(JSON.parse(built.stdout)['2.3.5']);
const newPackages = packagesDirectory();
process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages();
const [database, git] = [await ensurePostgresqlLayers(), await ensureGitLayers()];
const cluster = await createCluster({
  spares: ['forge'],
  binds: { '/opt/new': newPackages },
  layers: {
    node1: database,
    node2: database,
    node3: database,
    forge: git,
    controller: await ensureInstalledLayer(['shoal'], git),
  },
});
const { lab, controller, nodes } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

const password = 'only-for-this-test';
const patiently = { timeoutMs: 600_000 };
const guarded = { host: 'feeds.example', authorization: `Basic ${btoa(`ops:${password}`)}` };
const versions = async () =>
  (await cluster.ask<NodeView[]>('node', 'ls')).map(({ agentVersion }) => agentVersion);

/** Node's `fetch` can't send another Host header. */
async function statusAt(address: string, headers: Record<string, string>): Promise<number> {
  const sent = Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
  const curl = ['curl', '-s', '-o', '/dev/null', '-w', '%{http_code}', ...sent, `${address}/manifest.json`];
  return Number((await controller.exec(curl, { check: false })).stdout);
}

/** The example, with a virtual host in place of its load balancer's `service`. */
function specText(): string {
  const example = readFileSync(join(root, 'examples/miniflux/cluster.yaml'), 'utf8');
  const spec = parse(example);
  Object.assign(spec.services.feeds.params, {
    url: `http://${controller.address}:8000/feeds`,
    sha256: sha256(program),
  });
  // The release before has no references to databases.
  spec.services.feeds.params.environment.DATABASE_URL = {
    url: ['postgres://feeds:', { secret: 'db-password' }, '@', { address: 'db', via: 'proxy' }, '/feeds'],
  };
  const routes = [
    { path: '/manifest.json', backend: 'feeds', passwords: { ops: { secret: 'admin-password' } } },
  ];
  spec.services.lb.params = {
    backends: { feeds: { service: 'feeds', port: 8080, checkPath: '/healthcheck' } },
    sites: [{ hosts: ['feeds.example'], backend: 'feeds', routes }],
  };
  return stringify(spec, { aliasDuplicateObjects: false });
}

let commit = '';
t.test('0.3.0 sets it up from a commit', { bail: true }, async (t) => {
  await controller.exec('cat > /srv/feeds', { input: program });
  const fileServer = `http.createServer((_, answer) => fs.createReadStream('/srv/feeds').pipe(answer)).listen(8000)`;
  await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', fileServer]);
  await cluster.shoal(['secret', 'set', 'admin-password'], { input: password });
  const forge = await startGitServer(lab.host('forge'));
  await forge.write({ 'cluster.yaml': specText() });
  commit = await forge.commit('Begin');
  await forge.run('git push -q origin main');
  await forge.connect(cluster, 'main', []);
  t.equal((await settled(controller, commit)).running?.revision, 1);
  for (const { address } of nodes) {
    const answers = async () => (await statusAt(address, guarded)) === 200;
    await lab.waitFor(answers, { what: `the application behind ${address}`, timeoutMs: 120_000 });
  }
  t.same(await versions(), ['0.3.0', '0.3.0', '0.3.0']);
});

/** Each of its requests uses the database. */
const startLoad = () =>
  startLabLoad(lab, {
    targets: nodes.map(({ address }) => `http://${address}`),
    requestsPerSecond: 50,
    mix: [
      { host: guarded.host, path: '/manifest.json', headers: { authorization: guarded.authorization } },
      { host: guarded.host, path: '/' },
    ],
  });

t.test('no request fails in the upgrade', { bail: true }, async (t) => {
  const load = startLoad();
  t.teardown(() => load.stop());
  const files = packageFiles(newPackages, 'shoal', 'shoal-agent', 'shoal-controller').map(
    (file) => `/opt/new/${file}`,
  );
  const began = performance.now();
  await cluster.shoal(['upgrade', ...files, '--yes'], patiently);
  t.comment(`the upgrade took ${Math.round((performance.now() - began) / 1000)} s`);
  t.same(await versions(), [version, version, version]);
  t.match(await settled(controller, commit), { paused: null, waiting: null, running: { revision: 1 } });
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
});

t.test('the unchanged spec applies, and brings the new blueprints', async (t) => {
  await controller.write('/root/cluster.yaml', specText());
  const plan = await cluster.ask<Plan>('plan', '/root/cluster.yaml');
  t.same([plan.changes, plan.warnings], [[], []]);
  t.same(plan.blueprints.map(({ before }) => before).sort(), ['app@1.1.0', 'haproxy@1.6.0']);
  const load = startLoad();
  t.teardown(() => load.stop());
  await cluster.shoal(['git', 'retry'], patiently);
  await cluster.shoal(['rollout', 'watch'], patiently);
  const isWell = async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 3;
  await lab.waitFor(isWell, { what: 'all nodes', timeoutMs: 120_000 });
  t.match(await cluster.ask<StatusView>('status'), { revision: { running: 2 }, git: { paused: null } });
  t.comment(describeLoad(await load.stop()));
  for (const { address } of nodes) t.equal(await statusAt(address, { host: guarded.host }), 401);
});
