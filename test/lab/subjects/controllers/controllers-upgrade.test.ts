import { rmSync } from 'node:fs';
import type { ControllersView, NodeView, VersionsView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { moveToEtcd } from '../../cluster/controllers.js';
import { procedure } from '../../cluster/procedure.js';
import { buildsMount, makeBuilds, nextVersion } from '../../cluster/upgrade-builds.js';
import type { Host } from '../../machine/host.js';

// Three controllers and their agents are upgraded as docs/guides/controllers-maintenance.md says.

const commands = procedure(
  'Upgrade',
  { 'shoal upgrade': 'shoal upgrade --yes' },
  'guides/controllers-maintenance.md',
);
const patient = { timeoutMs: 300_000 };

let builds: string;
let cluster: Cluster;

const inBuild = (host: Host, script: string) =>
  host.exec(`cd ${buildsMount}/good\n${script}`, { check: false, ...patient });

/** Waits until all controllers and agents are connected. */
async function settled(): Promise<{ leader: Host; followers: Host[] }> {
  const { lab } = cluster;
  const look = async () => {
    const { controllers } = await cluster.ask<ControllersView>('controller', 'ls');
    const hosts = (wanted: string) =>
      controllers.flatMap(({ role, host }) => (role === wanted ? lab.host(host) : []));
    const [[leader], followers] = [hosts('leader'), hosts('follower')];
    const isLinked = (await cluster.ask<NodeView[]>('node', 'ls')).every(({ connected }) => connected);
    return isLinked && followers.length === 2 ? leader && { leader, followers } : undefined;
  };
  return await lab.waitFor(look, { what: 'all controllers and agents', ...patient });
}

t.before(async () => {
  builds = await makeBuilds({});
  cluster = await createCluster({ nodes: ['node1'], spares: ['c2', 'c3'], binds: { [buildsMount]: builds } });
  await moveToEtcd(cluster, [cluster.lab.host('c2'), cluster.lab.host('c3')]);
});

t.afterEach(async (t) => {
  if (!t.passing()) t.comment(await cluster.journals());
});

t.teardown(async () => {
  await cluster?.destroy();
  rmSync(builds, { recursive: true, force: true });
});

t.test('controllers are upgraded one by one with apt, then agents with "shoal upgrade"', async (t) => {
  const { leader, followers } = await settled();
  t.match(await inBuild(leader, commands('shoal upgrade')), { stderr: /only upgrades agents.*with apt/s });
  for (const host of [...followers, leader]) {
    const { code, stderr } = await inBuild(host, commands('apt-get'));
    t.equal(code, 0, `${host.name}: ${stderr}`);
    await settled();
    const { stdout } = await cluster.shoal(['status']);
    t.equal(stdout.includes('controllers run different versions'), host !== leader);
  }
  const { code, stdout, stderr } = await inBuild((await settled()).leader, commands('shoal upgrade'));
  t.equal(code, 0, stderr + stdout);
  t.match(await cluster.ask<VersionsView>('upgrade', 'show'), {
    controller: nextVersion,
    agents: { [nextVersion]: 1 },
  });
});
