import type { ControllersView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { moveToEtcd } from '../../cluster/controllers.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { addProbe, probePort, probeSpec } from '../../cluster/probe-service.js';
import type { Host } from '../../machine/host.js';
import { keepControllerDown, killController, startController } from '../../machine/outage.js';
import {
  askOn,
  ensureGitLayers,
  openConsolePort,
  revisionsOn,
  settled,
  startGitServer,
} from './git-server.js';

// Three controllers follow a branch. The leader fails after it has fetched a commit, before it stores the revision.

const gitLayers = await ensureGitLayers();
const withGit = await ensureInstalledLayer(['shoal'], gitLayers);
const cluster = await createCluster({
  nodes: ['web'],
  spares: ['forge', 'controller2', 'controller3'],
  layers: { controller: withGit, controller2: withGit, controller3: withGit, forge: gitLayers },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const others = [lab.host('controller2'), lab.host('controller3')];
const controllers = [cluster.controller, ...others];
const web = lab.host('web');
const git = await startGitServer(lab.host('forge'));

const marks = '/var/lib/shoal/controller/marks';

/**
 * Comes before Debian's git in the PATH, and records its calls. While `hold` exists, it delays the answer of a call that
 * reads the commit named there, and writes that call to `held`.
 */
const slowGit = `#!/bin/sh
echo "$*" >> ${marks}/calls
/usr/bin/git "$@" || exit
case "$*" in *ls-tree*"$(cat ${marks}/hold 2>/dev/null || echo none)"*)
  echo "$*" > ${marks}/held
  while [ -e ${marks}/hold ]; do sleep 0.1; done
esac
`;

/** Each causes a fault, and returns its repair. */
const faults = {
  async killed(host) {
    await keepControllerDown(host);
    await host.exec(killController);
    return () => startController(host);
  },
  async frozen(host) {
    const pid = await host.mainPid('shoal-controller');
    await host.freeze(pid);
    return () => host.thaw(pid);
  },
} satisfies Record<string, (host: Host) => Promise<() => Promise<void>>>;

const eventually = <T>(what: string, condition: () => T | Promise<T>) =>
  lab.waitFor(condition, { what, timeoutMs: 120_000, intervalMs: 300 });
const starts = async () => Number((await web.exec('journalctl -u probe -o cat | grep -c ^Started')).stdout);

async function leaderSeenBy(host: Host): Promise<Host> {
  const view = await askOn<ControllersView>(host, 'controller', 'ls');
  return lab.host(view.controllers.find(({ role }) => role === 'leader')?.host ?? 'no leader');
}

async function commitWord(word: string): Promise<string> {
  await git.write({ 'cluster.yaml': `${probeSpec({ word })}rollout: { gate: { observe: 0s } }\n` });
  return await git.commit(`Answer ${word}`);
}

/** The commits that were pushed, newest first. */
const commits: string[] = [];

await t.test('only the leader follows the branch', { bail: true }, async (t) => {
  await addProbe(cluster);
  await openConsolePort(cluster);
  await moveToEtcd(cluster, others);
  for (const host of controllers) {
    await host.exec(`install -d -o shoal ${marks}`);
    await host.write('/usr/local/bin/git', slowGit, 0o755);
  }
  const commit = await commitWord('first');
  commits.unshift(commit);
  await git.run('git push -q origin main');
  await cluster.controller.write('/root/signers', await git.run('cat ~/.ssh/id_ed25519.pub'));
  await git.connect(cluster, 'main', ['--signers', '/root/signers']);
  t.match(await settled(cluster.controller, commit), { running: { revision: 1 } });
  const leader = await leaderSeenBy(cluster.controller);
  for (const host of controllers)
    t.equal((await host.exec(`ls ${marks}`)).stdout.includes('calls'), host === leader, host.name);
});

for (const [name, fault] of Object.entries(faults)) {
  await t.test(`the leader is ${name} between fetch and commit`, { bail: true }, async (t) => {
    const leader = await leaderSeenBy(cluster.controller);
    const witness = controllers.find((host) => host !== leader) as Host;
    const startsBefore = await starts();
    const commit = await commitWord(name);
    await leader.write(`${marks}/hold`, commit);
    await git.run('git push -q origin main');

    const call = await eventually('the leader to read the commit', () => leader.read(`${marks}/held`));
    t.comment(`${leader.name} has fetched the commit, and waits for: git ${call.trim()}`);
    const stored = async (host: Host) => (await revisionsOn(host)).map((revision) => revision.commit?.id);
    t.same(await stored(witness), commits, 'it has no revision yet');
    const repair = await fault(leader);
    const failedAt = Date.now();
    await leader.exec(`rm ${marks}/hold ${marks}/held`);

    commits.unshift(commit);
    t.equal((await settled(witness, commit)).running?.commit.id, commit);
    const afterMs = Number((await revisionsOn(witness))[0]?.createdAt) - failedAt;
    t.ok(afterMs > 0, 'the revision is from after the fault');
    const successor = await leaderSeenBy(witness);
    t.not(successor.name, leader.name);
    await repair();
    await eventually(`${leader.name} to return`, () => leader.exec('shoal git sync'));
    for (const host of controllers)
      t.same(await stored(host), commits, `one revision for each commit on ${host.name}`);
    t.equal((await lab.fetch(`http://${web.address}:${probePort}/`)).body, name);
    const restarts = (await starts()) - startsBefore;
    t.equal(restarts, 1);
    t.comment(
      `${successor.name} applied it ${(afterMs / 1000).toFixed(1)} s after the fault; restarts of the service: ${restarts}`,
    );
  });
}
