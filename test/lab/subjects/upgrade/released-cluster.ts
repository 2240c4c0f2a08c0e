import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NodeView, type StatusView, sha256, version } from '@shoal/common';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packagesDirectory } from '../../cluster/shoal.js';
import { run } from '../../machine/command.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { ensureGitLayers, settled, startGitServer } from '../git/git-server.js';

/** A release to upgrade from. */
export interface Release {
  readonly version: string;
  readonly commit: string;
  /** How its applications find the database. */
  readonly databaseAddress: object;
  readonly hasBackups: boolean;
  /** The steps that the upgrade should print, and those of them that stop it. */
  readonly steps: readonly string[];
  readonly stops: readonly string[];
  /** The services that the update of the blueprints restarts. */
  readonly restarts: readonly string[];
}

const password = 'only-for-this-test';
const authorization = `Basic ${btoa(`ops:${password}`)}`;
const applications = { feeds: 8080, news: 8081 };
/** Clients may fail for this long before and after a new primary has started. */
const switchoverMs = 10_000;

/** Two copies of Miniflux with PostgreSQL, behind a load balancer. One route has a password. */
function specText({ controller, nodes: hosts }: Cluster, release: Release, program: Buffer): string {
  const nodes = hosts.map(({ name }) => name);
  const each = <T>(make: (name: string, port: number) => T) =>
    Object.fromEntries(Object.entries(applications).map(([name, port]) => [name, make(name, port)]));
  const application = (name: string, port: number) => ({
    blueprint: 'app',
    nodes,
    params: {
      ...{
        url: `http://${controller.address}:8000/${name}`,
        sha256: sha256(program),
        port,
        healthPath: '/healthcheck',
      },
      environment: {
        DATABASE_URL: {
          url: [`postgres://${name}:`, { secret: 'db-password' }, '@', release.databaseAddress, `/${name}`],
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
  const backups = release.hasBackups && { backupRepository: { path: '/mnt/backups' } };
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
        params: { certificate: { certificate: 'db' }, databases, ...backups },
      },
      ...each(application),
      lb: { blueprint: 'haproxy', nodes, params: { backends, sites } },
    },
  });
}

async function createReleasedCluster(t: Test, release: Release): Promise<Cluster> {
  const binds = { '/opt/new': packagesDirectory() };
  process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages(release.commit);
  const [database, git] = [await ensurePostgresqlLayers(), await ensureGitLayers()];
  const controller = await ensureInstalledLayer(['shoal'], git);
  const layers = { node1: database, node2: database, node3: database, forge: git, controller };
  const cluster = await createCluster({
    spares: ['forge'],
    binds,
    layers,
    shared: { '/mnt/backups': sharedBackups() },
  });
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  return cluster;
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
        targets: nodes.map(({ address }) => `http://${address}`),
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
async function promotions({ nodes }: Cluster): Promise<number[]> {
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

/** Sets up a cluster that follows Git with the packages of a release, and upgrades it by what the commands print. */
export async function upgradeFrom(t: Test, release: Release): Promise<void> {
  t.setTimeout(1_500_000);
  const miniflux = join(import.meta.dirname, '../../../../../scripts/programs/miniflux.mjs');
  const built = await run([process.execPath, miniflux], { timeoutMs: 900_000 });
  const program = readFileSync(JSON.parse(built.stdout)['2.3.5']);
  const cluster = await createReleasedCluster(t, release);
  const { lab, controller, nodes } = cluster;
  const clients = clientsOf(cluster);
  const type = async (command: string) => {
    const { code, stdout } = await controller.exec(`cd /root; unset SHOAL_VERBOSE; ${command} 2>&1`, {
      check: false,
      timeoutMs: 900_000,
    });
    t.comment(
      `$ ${command}\n${stdout
        .split('\n')
        .filter((line) => !line.startsWith('node'))
        .join('\n')}`,
    );
    return { code, text: stdout };
  };
  const versions = async () =>
    (await cluster.ask<NodeView[]>('node', 'ls')).map(({ agentVersion }) => agentVersion);
  const status = (address: string, headers: string) =>
    controller.exec(`curl -s -o /dev/null -w '%{http_code}' ${headers} ${address}/manifest.json`, {
      check: false,
    });
  const forge = await startGitServer(lab.host('forge'));
  let commit = '';

  await t.test(`${release.version} sets it up from a commit`, { bail: true }, async (t) => {
    await controller.exec('cat > /srv/miniflux', { input: program });
    const server = `http.createServer((_, answer) => fs.createReadStream('/srv/miniflux').pipe(answer)).listen(8000)`;
    await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', server]);
    await cluster.shoal(['secret', 'set', 'admin-password'], { input: password });
    await forge.write({ 'cluster.yaml': specText(cluster, release, program) });
    commit = await forge.commit('Begin');
    await forge.run('git push -q origin main');
    await forge.connect(cluster, 'main', []);
    t.equal((await settled(controller, commit)).running?.revision, 1);
    for (const { address } of nodes)
      for (const name of Object.keys(applications)) {
        const headers = `-H 'Host: ${name}.example' -H 'Authorization: ${authorization}'`;
        const answers = async () => (await status(address, headers)).stdout === '200';
        await lab.waitFor(answers, { what: `${name} behind ${address}`, timeoutMs: 120_000 });
      }
    t.same(await versions(), Array(3).fill(release.version));
  });

  let printed = '';
  await t.test(
    'the new command prints the steps, and no request fails in the upgrade',
    { bail: true },
    async (t) => {
      await type(`dpkg-deb --extract /opt/new/shoal_${version}_*.deb new`);
      const upgrade = `new/usr/bin/shoal upgrade /opt/new/shoal*_${version}_*.deb`;
      const first = await type(upgrade);
      t.same(
        [...first.text.matchAll(/^- ([a-z-]+)/gm)].map(([, name]) => name),
        release.steps,
      );
      const accepted = first.text.match(/--accept [a-z-]+/g) ?? [];
      t.same(
        accepted,
        release.stops.map((name) => `--accept ${name}`),
      );
      t.not(first.code, 0, 'without a terminal, it only starts if it is confirmed');
      t.same(await versions(), Array(3).fill(release.version));
      const report = await clients.during(t, async () => {
        printed = (await type([upgrade, '--yes', ...accepted].join(' '))).text;
      });
      t.same([await versions(), report.standardFailures], [Array(3).fill(version), 0]);
      t.match(await settled(controller, commit), { paused: null, waiting: null, running: { revision: 1 } });
    },
  );

  await t.test('with the safer defaults, a whole apply restarts nothing', async (t) => {
    const listed = await type(/: (shoal settings .*)/.exec(printed)?.[1] ?? 'false');
    t.equal((await type(/: (shoal settings enable --all)/.exec(listed.text)?.[1] ?? 'false')).code, 0);
    await controller.write('/root/cluster.yaml', specText(cluster, release, program));
    t.match((await type('shoal plan cluster.yaml')).text, 'Nodes: 0 of 3 would change');
  });

  await t.test('one command updates all blueprints, with one switchover', async (t) => {
    const [began, before] = [Date.now(), await promotions(cluster)];
    const report = await clients.during(t, async () => {
      const { code, text } = await type(`${/: (shoal blueprint update)/.exec(printed)?.[1]} --yes`);
      t.same([code, text.includes('Backing up db')], [0, release.hasBackups]);
      t.same(text.match(/(?<=^Would restart )\w+/gm), release.restarts);
      t.ok(text.slice(0, text.lastIndexOf('Would ')).split('\n').length < 40, 'the plan is a summary');
    });
    const switchovers = (await promotions(cluster)).filter((at) => at > began);
    t.comment(`${switchovers.length} switchovers, and ${before.length} before`);
    t.ok(switchovers.length <= 1);
    const outside = report.failures.filter(
      ({ at, retried }) =>
        retried !== 'answered' && switchovers.every((one) => Math.abs(at - one) > switchoverMs),
    );
    t.comment(`${outside.length} requests failed more than ${switchoverMs / 1000} s from a switchover`);
    // Without the local proxy, a switchover restarts the applications.
    if ('via' in release.databaseAddress) t.same(outside, []);
    const isWell = async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 3;
    await lab.waitFor(isWell, { what: 'all nodes', timeoutMs: 120_000 });
    const { confirmed, lost } = await clients.writes();
    t.comment(`${lost.length} of ${confirmed} confirmed writes were lost`);
    t.same([confirmed > 10, lost], [true, []]);
    t.match(await cluster.ask<StatusView>('status'), { revision: { running: 2 }, git: { paused: null } });
    t.match((await type('shoal blueprint update')).text, 'up to date');
    await type('shoal status');
    for (const { address } of nodes)
      t.equal((await status(address, "-H 'Host: feeds.example'")).stdout, '401');
  });
}
