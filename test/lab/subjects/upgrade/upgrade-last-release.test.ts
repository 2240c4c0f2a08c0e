import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { previousRelease, type StatusView, sha256, version } from '@shoal/common';
import t, { type Test } from 'tap';
import type { Cluster } from '../../cluster/cluster.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { lastRelease } from '../../cluster/released-packages.js';
import { run } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { ensureGitLayers, settled, startGitServer } from '../git/git-server.js';
import { createReleasedCluster } from './released-cluster.js';

// A cluster of the previous release follows Git, and is upgraded under load by its own command. Its balancer is pinned to
// a blueprint that this version doesn't ship, and one node is off.

const password = 'only-for-this-test';
const authorization = `Basic ${btoa(`ops:${password}`)}`;
const applications = { feeds: 8080, news: 8081 };
/** Clients may fail for this long before and after a new primary has started. */
const switchoverMs = 10_000;

/** Two copies of Miniflux with PostgreSQL, behind a load balancer. One route has a password. */
function specText({ controller, nodes: hosts }: Cluster, program: Buffer, balancer: string): string {
  const all = hosts.map(({ name }) => name);
  const nodes = all.slice(0, 3);
  const each = <T>(make: (name: string, port: number) => T) =>
    Object.fromEntries(Object.entries(applications).map(([name, port]) => [name, make(name, port)]));
  const application = (name: string, port: number) => ({
    blueprint: 'app',
    nodes: all,
    params: {
      ...{
        url: `http://${controller.address}:8000/${name}`,
        sha256: sha256(program),
        port,
        healthPath: '/healthcheck',
      },
      environment: {
        DATABASE_URL: {
          url: [
            `postgres://${name}:`,
            { secret: 'db-password' },
            '@',
            { address: 'db', via: 'proxy' },
            `/${name}`,
          ],
        },
        ...{ CREATE_ADMIN: '1', ADMIN_USERNAME: 'ops', ADMIN_PASSWORD: { secret: 'admin-password' } },
        ...{ DATABASE_MIN_CONNS: '8', DATABASE_MAX_CONNS: '8' },
      },
    },
    tasks: { migrate: { command: [`./${name}`, '-migrate'], beforeRollout: true } },
  });
  const routes = [
    { path: '/manifest.json', backend: 'feeds', passwords: { ops: { secret: 'admin-password' } } },
  ];
  const databases = each(() => ({ password: { secret: 'db-password' } }));
  const backends = each((service, port) => ({ service, port, checkPath: '/healthcheck' }));
  const sites = [
    { hosts: ['feeds.example'], backend: 'feeds', routes },
    { hosts: ['news.example'], backend: 'news' },
  ];
  return JSON.stringify({
    cluster: 'shoal',
    create: { secrets: ['db-password'], certificates: { db: { hosts: ['postgresql.internal'] } } },
    services: {
      db: {
        blueprint: 'postgresql',
        nodes,
        params: { certificate: { certificate: 'db' }, databases, backupRepository: { path: '/mnt/backups' } },
      },
      ...each(application),
      lb: { blueprint: balancer, nodes, params: { backends, sites } },
    },
  });
}

/** Visitors who read from both applications, and a client that writes to one. */
function clientsOf({ lab, controller, nodes }: Cluster) {
  const curl = `curl -s -m 10 -H 'Authorization: ${authorization}' -H 'Host: news.example' ${nodes[0]?.address}/v1/categories`;
  return {
    /** Runs `work` under load. */
    async during(t: Test, work: () => Promise<unknown>): Promise<LoadReport> {
      const mix = [
        { host: 'feeds.example', path: '/manifest.json', headers: { authorization } },
        { host: 'feeds.example', path: '/' },
        { host: 'news.example', path: '/' },
      ];
      const load = startLabLoad(lab, {
        targets: nodes.slice(0, 3).map(({ address }) => `http://${address}`),
        requestsPerSecond: 30,
        mix,
      });
      t.teardown(() => load.stop());
      const write = `while sleep 1; do n=$(date +%s%N); ${curl} -f -o /dev/null -d '{"title":"'$n'"}' && echo $n >> /root/written; done`;
      await controller.write('/root/write.sh', write);
      await controller.exec('systemd-run --collect --unit writer sh /root/write.sh');
      await work();
      await controller.exec('systemctl stop writer');
      const report = await load.stop();
      t.comment(describeLoad(report));
      return report;
    },
    async writes(): Promise<{ confirmed: number; lost: string[] }> {
      const confirmed = (await controller.read('/root/written')).trim().split('\n');
      const { stdout } = await controller.exec(curl);
      return { confirmed: confirmed.length, lost: confirmed.filter((title) => !stdout.includes(title)) };
    },
  };
}

/** When each timeline after the first began, ms since the epoch. */
async function promotions(nodes: readonly Host[]): Promise<number[]> {
  const list = `find /var/lib/postgresql/shoal-db -path '*/pg_wal/*.history' -printf '%f %T@\\n'`;
  const lines = (await Promise.all(nodes.map((node) => node.exec(list)))).flatMap(({ stdout }) =>
    stdout.split('\n'),
  );
  const first = new Map(
    lines
      .filter(Boolean)
      .sort()
      .reverse()
      .map((line) => line.split(' ') as [string, string]),
  );
  return [...first.values()].map((seconds) => Number(seconds) * 1000);
}

t.setTimeout(1_500_000);
const pinned = 'haproxy@1.6.0';
const miniflux = join(import.meta.dirname, '../../../../../scripts/programs/miniflux.mjs');
const built = await run([process.execPath, miniflux], { timeoutMs: 900_000 });
const program = readFileSync(JSON.parse(built.stdout)['2.3.5']);
const [database, git] = [await ensurePostgresqlLayers(), await ensureGitLayers()];
const names = ['node1', 'node2', 'node3', 'node4'];
const options = {
  nodes: names,
  spares: ['forge'],
  layers: { ...Object.fromEntries(names.map((name) => [name, database])), forge: git },
  shared: { '/mnt/backups': sharedBackups() },
};
const cluster = await createReleasedCluster(t, lastRelease, options, git);
const { lab, controller, type, versions } = cluster;
const [nodes, away] = [cluster.nodes.slice(0, 3), lab.host('node4')];
const clients = clientsOf(cluster);
const forge = await startGitServer(lab.host('forge'));
let commit = '';

async function status(address: string, headers: string): Promise<string> {
  const curl = `curl -s -o /dev/null -w '%{http_code}' ${headers} ${address}/manifest.json`;
  return (await controller.exec(curl, { check: false })).stdout;
}

const untilOk = (count: number) =>
  lab.waitFor(async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === count, {
    what: `${count} nodes to be ok`,
    timeoutMs: 180_000,
  });

const balancerConfigs = (): Promise<string[]> =>
  Promise.all(
    nodes.map(async (node) => (await node.exec('grep -hv "^ *server " /etc/haproxy/*.cfg')).stdout),
  );

await t.test(
  `${previousRelease} sets it up from a commit, and a node is turned off`,
  { bail: true },
  async (t) => {
    await controller.exec('cat > /srv/miniflux', { input: program });
    const server = `http.createServer((_, answer) => fs.createReadStream('/srv/miniflux').pipe(answer)).listen(8000)`;
    await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', server]);
    await cluster.shoal(['secret', 'set', 'admin-password'], { input: password });
    await forge.write({ 'cluster.yaml': specText(cluster, program, pinned) });
    commit = await forge.commit('Begin');
    await forge.run('git push -q origin main');
    await forge.connect(cluster, 'main', []);
    t.equal((await settled(controller, commit, 600_000)).running?.revision, 1);
    await untilOk(4);
    await away.powerCut();
    const isDead = async (node: Host) => (await cluster.members(node))['node4'] === 'dead';
    for (const node of nodes) {
      await lab.waitFor(() => isDead(node), { what: `${node.name} to miss node4`, timeoutMs: 120_000 });
      for (const name of Object.keys(applications)) {
        const headers = `-H 'Host: ${name}.example' -H 'Authorization: ${authorization}'`;
        const answers = async () => (await status(node.address, headers)) === '200';
        await lab.waitFor(answers, { what: `${name} behind ${node.name}`, timeoutMs: 120_000 });
      }
    }
    await untilOk(3);
    t.same(await versions(), Array(4).fill(previousRelease));
  },
);

await t.test('no request fails in the upgrade, which skips that node', { bail: true }, async (t) => {
  const report = await clients.during(t, async () => {
    const { code, text } = await type(`shoal upgrade /opt/new/shoal*_${version}_*.deb --yes`);
    t.equal(code, 0);
    t.match(text, 'Skipped, and not upgraded: node4');
    t.notMatch(text, 'New default', 'this cluster has them all');
  });
  t.same([await versions(), report.standardFailures], [[version, version, version, previousRelease], 0]);
  t.match(await settled(controller, commit), { paused: null, waiting: null, running: { revision: 1 } });
  await controller.write('/root/cluster.yaml', specText(cluster, program, pinned));
  t.match((await type('shoal plan cluster.yaml')).text, 'Nodes: 0 of 4 would change');
  t.match((await type('shoal upgrade')).text, 'To fix a security hole in lb, remove its pin @1.6.0');
});

await t.test('the blueprints are updated, with one switchover at most', async (t) => {
  const began = Date.now();
  const report = await clients.during(t, async () => {
    t.equal((await type('shoal blueprint update --yes')).code, 0);
  });
  const switchovers = (await promotions(nodes)).filter((at) => at > began);
  t.comment(`${switchovers.length} switchovers`);
  t.ok(switchovers.length <= 1);
  const outside = report.failures.filter(
    ({ at, retried }) =>
      retried !== 'answered' && switchovers.every((one) => Math.abs(at - one) > switchoverMs),
  );
  t.same(outside, []);
  await untilOk(3);
});

await t.test('an undo reaches the revision with the old blueprint', async (t) => {
  const old = await balancerConfigs();
  const report = await clients.during(t, async () => {
    await forge.write({ 'cluster.yaml': specText(cluster, program, 'haproxy') });
    commit = await forge.commit('Remove the pin');
    await forge.run('git push -q origin main');
    await cluster.shoal(['git', 'sync'], { timeoutMs: 240_000 });
    t.match(await settled(controller, commit), { paused: null, waiting: null });
    t.notSame(await balancerConfigs(), old);
    t.equal((await type('shoal undo --yes')).code, 0);
  });
  t.same(await balancerConfigs(), old);
  t.equal(report.standardFailures, 0);
  for (const { address } of nodes) t.equal(await status(address, "-H 'Host: feeds.example'"), '401');
});

await t.test('the node returns, serves, is named, and is upgraded', async (t) => {
  const report = await clients.during(t, async () => {
    await away.boot();
    const serves = async () => (await status(`${away.address}:${applications.news}`, '')) === '200';
    await lab.waitFor(serves, { what: 'node4 to serve', timeoutMs: 120_000 });
    const isHealthy = async () => {
      const { connected, services } = await cluster.node(away);
      return connected && services.every(({ health }) => health === 'healthy');
    };
    await lab.waitFor(isHealthy, { what: 'node4 to report', timeoutMs: 120_000 });
    t.match((await type('shoal status')).text, /node4.*shoal upgrade/s);
    t.equal((await type('shoal upgrade --yes')).code, 0);
    await untilOk(4);
  });
  t.same([await versions(), report.standardFailures], [Array(4).fill(version), 0]);
  const { confirmed, lost } = await clients.writes();
  t.comment(`${lost.length} of ${confirmed} confirmed writes were lost`);
  t.same([confirmed > 10, lost], [true, []]);
  await type('shoal status');
});
