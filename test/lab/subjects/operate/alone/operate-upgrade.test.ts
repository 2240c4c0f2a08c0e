import { rmSync } from 'node:fs';
import { type UpgradePlanView, type VersionsView, version } from '@shoal/common';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../../cluster/load.js';
import { procedure } from '../../../cluster/procedure.js';
import { packagesMount } from '../../../cluster/shoal.js';
import { buildsMount, makeBuilds, nextVersion } from '../../../cluster/upgrade-builds.js';
import type { CommandResult } from '../../../machine/command.js';

// A controller, a load balancer and its backends are upgraded under constant load: to a broken build, then to
// a good one. For a quick run: SHOAL_LAB_NODES=3 SHOAL_LAB_RATE=50.

const nodeCount = Number(process.env['SHOAL_LAB_NODES'] ?? 10);
const requestsPerSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 500);
const backends = Array.from({ length: nodeCount - 1 }, (_, index) => `web${index + 1}`);
const documented = (heading: string) => procedure(heading, { '0.5.0': nextVersion }, 'guides/upgrade.md');
const stage = documented('Stage now, and upgrade later')('shoal upgrade add');
const upgrade = documented('Upgrade the controller and the agents')('--yes');

const spec = `
cluster: shoal
rollout:
  # All hosts share one machine's processors, so latency says nothing about a change.
  gate: { maxLatencyIncrease: 10000 }
services:
  web: { blueprint: nginx, nodes: [${backends}], params: { port: 8081 } }
  balancer:
    blueprint: haproxy
    nodes: [lb]
    needs: [web]
    params: { service: web, port: 8081, maxConnections: 400 }
`;

/** The broken agent works on the first host, so that one must be rolled back after it has passed its gate. */
const crash = "if (!require('node:fs').existsSync('/etc/first-host')) throw new Error('broken build');";

let builds: string;
let cluster: Cluster;

const inBuild = (build: string, script: string, check = true): Promise<CommandResult> =>
  cluster.controller.exec(`cd ${buildsMount}/${build}\n${script}`, { check, timeoutMs: 540_000 });

/** Runs commands on the controller's host while no request may fail. */
async function underLoad(t: Test, build: string, script: string): Promise<CommandResult> {
  const load = startLabLoad(cluster.lab, {
    targets: [`http://${cluster.lab.host('lb').address}`],
    requestsPerSecond,
  });
  try {
    return await inBuild(build, script, false);
  } finally {
    const report = await load.stop();
    t.comment(`${build} build, a controller and ${nodeCount} agents: ${describeLoad(report)}`);
    t.ok(report.requests > requestsPerSecond);
    t.equal(report.strictFailures, 0, 'no request failed');
  }
}

async function allRun(t: Test, expected: string): Promise<void> {
  t.match(await cluster.ask<VersionsView>('upgrade', 'show'), {
    controller: expected,
    agents: { [expected]: nodeCount },
  });
  for (const host of cluster.lab.hosts) {
    const { stdout } = await host.exec("dpkg -l 'shoal*' | awk '/ shoal/ { print $1, $3 }' | uniq");
    t.equal(stdout.trim(), `ii ${expected}`, `the packages on ${host.name}`);
    const isDisarmed = async () =>
      !(await host.exec('systemctl list-timers --all')).stdout.includes('shoal-upgrade');
    await cluster.lab.waitFor(isDisarmed, { what: `the timer on ${host.name} to be removed` });
  }
}

// On a busy machine, eleven hosts need almost all of the usual limit.
t.setTimeout(1_200_000);

t.before(async () => {
  builds = await makeBuilds({
    broken: { name: 'shoal-agent', file: 'usr/lib/shoal/agent.cjs', edit: (text) => crash + text },
  });
  cluster = await createCluster({ nodes: ['lb', ...backends], binds: { [buildsMount]: builds } });
  await cluster.apply(spec, 'first');
  // Rollbacks must work without the old package files.
  for (const host of cluster.lab.hosts) await host.exec(['umount', packagesMount]);
});

t.afterEach(async (t) => {
  if (!t.passing()) t.comment(await cluster.journals());
});

t.teardown(async () => {
  await cluster?.destroy();
  rmSync(builds, { recursive: true, force: true });
});

t.test('a broken build is rolled back on every host that got it', async (t) => {
  await inBuild('broken', stage);
  const { nodes } = await cluster.ask<UpgradePlanView>('upgrade', '--dry-run');
  await cluster.lab.host(nodes[0]?.node ?? '').write('/etc/first-host', '');
  const command = `shoal upgrade --yes --timeout 50s --batch ${Math.floor(nodeCount / 3)}`;
  const { code, stdout, stderr } = await underLoad(t, 'broken', command);
  t.equal(code, 7, stderr + stdout);
  t.match(stderr, /the new agent didn't connect.* The controller returned to version/);
  await allRun(t, version);
  const got: string[] = [];
  for (const host of cluster.lab.hosts) {
    if ((await host.read('/var/log/dpkg.log')).includes(` ${nextVersion}`)) got.push(host.name);
  }
  t.ok(got.length >= 3, 'the controller, the first agent and the next batch got it');
  t.notOk(got.includes('lb'), 'later hosts never got it');
  t.comment(`rolled back on all ${got.length} hosts that got it: ${got.join(', ')}`);
});

t.test('once a key is trusted, unsigned packages are refused', async (t) => {
  const signing = procedure('Sign the packages', { '0.5.0': nextVersion }, 'guides/signed-packages.md');
  await inBuild(
    'good',
    `mkdir /root/signed && cp *.deb /root/signed && cd /root/signed\n${signing('key create')}${signing('trust')}`,
  );
  const { code, stderr } = await inBuild('good', upgrade, false);
  t.not(code, 0);
  t.match(stderr, "isn't signed, and this host only accepts signed packages");
  await allRun(t, version);
});

t.test('the cluster is upgraded to a higher version, and the agents take the key', async (t) => {
  const { code, stdout, stderr } = await underLoad(t, 'good', `cd /root/signed\n${upgrade}`);
  t.equal(code, 0, stderr + stdout);
  await allRun(t, nextVersion);
  const trusted = (await cluster.controller.read('/root/signed/release.pem.pub')).split('\n')[1] ?? 'no key';
  for (const node of cluster.nodes) t.match(await node.read('/etc/shoal/package-keys.json'), trusted);
  t.match((await cluster.shoal(['upgrade'])).stdout, 'Nothing to upgrade');
});
