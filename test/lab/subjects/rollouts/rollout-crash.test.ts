import { setTimeout as pause } from 'node:timers/promises';
import type { NodeView, RolloutView } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { startTraffic, type Traffic } from '../../cluster/traffic.js';
import type { CommandResult } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';

// The controller is killed once in each of ten rollouts, at a random time, and restarted by systemd.
// `SHOAL_LAB_SEED` repeats the times of the run that printed it.

const seed = Number(process.env['SHOAL_LAB_SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const random = seededRandom(seed);

/** A rollout: its policy, its duration without faults, and the node where it fails. */
interface Round {
  readonly policy: string;
  readonly usualMs: number;
  readonly fails?: string;
}

const oneByOne: Round = { policy: 'strategy: one-by-one', usualMs: 11_000 };
const batches: Round = { policy: 'strategy: batches, batch: 2', usualMs: 8_000 };
const allAtOnce: Round = { policy: 'strategy: all-at-once', usualMs: 5_000 };
const canary: Round = {
  policy: 'strategy: canary, canary: { nodes: 1, promote: 2s }, batch: 2',
  usualMs: 10_000,
};
const rounds: readonly Round[] = [
  batches,
  canary,
  { ...oneByOne, usualMs: 7_000, fails: 'node2' },
  allAtOnce,
  oneByOne,
  batches,
  { ...canary, usualMs: 9_000, fails: 'node2' },
  batches,
  canary,
  { ...oneByOne, usualMs: 7_000, fails: 'node2' },
];

const spec = (round: number, { policy, fails }: Round): string => `
cluster: shoal
rollout: { ${policy}, nodeDeadline: 1m, gate: { observe: 1s } }
services:
  web:
    blueprint: nginx
    nodes: all
    params: { port: 8080, body: "round ${round}", workerConnections: ${500 + round} }
    perNode: { ${fails === undefined ? '' : `${fails}: { extraConfig: "no_such_directive on;" }`} }
`;

let cluster: Cluster;
let traffic: Traffic;
/** Revision of the last applied spec. */
let revision = 0;
/** Rollouts in progress when the controller was killed. */
let inProgress = 0;
/** The nodes after the previous round. */
let last: readonly Seen[] = [];
/** The main processes of nginx before the first round. */
let firstPids: readonly number[] = [];

t.before(async () => {
  t.comment(`seed ${seed}`);
  cluster = await createCluster({ nodes: ['node1', 'node2', 'node3'] });
  await apply(spec(0, allAtOnce));
  await cluster.shoal(['rollout', 'watch'], { timeoutMs: 120_000 });
  last = await seeAll();
  firstPids = await nginxPids();
  traffic = startTraffic(cluster.lab, cluster.nodes.map(urlOf));
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

const urlOf = (node: Host): string => `http://${node.address}:8080/`;
const nginxPids = (): Promise<number[]> => Promise.all(cluster.nodes.map((node) => node.mainPid('nginx')));
const secondsSince = (start: number): string => ((performance.now() - start) / 1000).toFixed(1);

async function apply(text: string): Promise<void> {
  await cluster.controller.write('/root/cluster.yaml', text);
  await cluster.shoal(['apply', '/root/cluster.yaml', '--detach', '--reason', 'another round']);
  revision += 1;
}

/** A node as shown to operators, and its response. */
interface Seen {
  readonly node: string;
  readonly body: string;
  readonly config: string;
  readonly desired: string | undefined;
  readonly running: string | undefined;
  readonly failed: string | undefined;
}

/** @throws Error while a node is disconnected */
async function seeAll(): Promise<Seen[]> {
  const views = await cluster.ask<NodeView[]>('node', 'ls');
  return await Promise.all(
    cluster.nodes.map(async (host) => {
      const view = views.find(({ name }) => name === host.name);
      if (view?.connected !== true) throw new Error(`${host.name} has no link`);
      return {
        node: host.name,
        body: (await cluster.lab.fetch(urlOf(host))).body,
        config: (await host.exec('sha256sum /etc/nginx/nginx.conf')).stdout,
        desired: view.desired?.hash,
        running: view.running?.hash,
        failed: view.failed?.hash,
      };
    }),
  );
}

/** Kills the controller after this time. Returns the rollout just before that. */
async function killAfter(ms: number): Promise<string> {
  await pause(ms);
  const pid = await cluster.controller.mainPid('shoal-controller');
  const show = `shoal rollout show --revision ${revision} --json`;
  const { stdout } = await cluster.controller.exec(`${show}; kill -KILL ${pid}`);
  const { status, nodes } = JSON.parse(stdout) as RolloutView;
  if (!['succeeded', 'failed'].includes(status)) inProgress += 1;
  return `${status} (${nodes.map(({ node, status }) => `${node} ${status}`).join(', ')})`;
}

const ended = (): Promise<RolloutView> =>
  cluster.ask<RolloutView>('rollout', 'show', '--revision', String(revision));

/** Follows the rollout like an operator, even while the controller is down. */
async function follow(): Promise<CommandResult> {
  const watch = () =>
    cluster.shoal(['rollout', 'watch', '--revision', String(revision)], { check: false, timeoutMs: 120_000 });
  const first = await watch();
  // A command that starts after the kill waits only 15 s, and a restart on a busy machine can take longer.
  if (first.code !== 6 || !first.stderr.includes('Retrying for 15 s')) return first;
  await cluster.lab.waitFor(ended, { what: 'the controller', timeoutMs: 120_000 });
  return watch();
}

function succeeded(t: Test, round: number, view: RolloutView, seen: readonly Seen[]): void {
  t.match(view, { status: 'succeeded', undone: false });
  for (const { status } of view.nodes) t.equal(status, 'succeeded');
  for (const { node, body, desired, running, failed } of seen) {
    t.equal(body, `round ${round}`, `${node} serves what was applied`);
    t.ok(desired, `${node} should run something`);
    t.equal(running, desired, `${node} runs its target`);
    t.equal(failed, undefined, `nothing failed on ${node}`);
  }
}

function undone(
  t: Test,
  fails: string,
  view: RolloutView,
  before: readonly Seen[],
  seen: readonly Seen[],
): void {
  t.match(view, { status: 'failed', undone: true });
  for (const { node, status } of view.nodes) {
    t.ok(
      node === fails ? status === 'failed' : ['undone', 'untouched'].includes(status),
      `${node} ${status}`,
    );
  }
  for (const [i, now] of seen.entries()) {
    const { failed } = now;
    t.strictSame(
      { ...now, failed: undefined },
      { ...before[i], failed: undefined },
      `${now.node} should run and runs the same as before`,
    );
    t.equal(failed !== undefined, now.node === fails, `${now.node} shows its failure`);
    t.not(failed, now.running);
  }
}

for (const [i, round] of rounds.entries()) {
  const number = i + 1;
  const afterMs = Math.round(random() * round.usualMs);
  t.test(
    `round ${number}: ${round.policy}${round.fails === undefined ? '' : `; fails on ${round.fails}`}`,
    async (t) => {
      const before = last;
      await apply(spec(number, round));
      const start = performance.now();
      const [atKill, { code, stdout, stderr }] = await Promise.all([killAfter(afterMs), follow()]);
      const took = secondsSince(start);
      const expected = round.fails === undefined ? 0 : 7;
      t.equal(code, expected, 'the command that follows it also ends');
      if (code !== expected) t.comment(`${stdout}${stderr}`);
      const [seen, view] = await Promise.all([
        cluster.lab.waitFor(seeAll, { what: 'every node to be linked again' }),
        cluster.lab.waitFor(ended, { what: 'the controller to report the outcome' }),
      ]);
      last = seen;
      if (round.fails === undefined) succeeded(t, number, view, seen);
      else undone(t, round.fails, view, before, seen);
      t.comment(`killed after ${(afterMs / 1000).toFixed(1)} s: ${atKill}`);
      t.comment(`ended ${view.status}${view.undone ? ', undone' : ''}: ${took} s`);
    },
  );
}

/** A command that waits while the file `hold` exists, at most for this long. */
const held = (seconds: number): string =>
  `timeout ${seconds} sh -c 'while [ -e /run/hold ]; do sleep 0.1; done'`;

t.test('a rollback that reaches a node during its reload restarts nothing', async (t) => {
  const { lab } = cluster;
  const [, failing, reloading] = cluster.nodes as [Host, Host, Host];
  const wrapper = `#!/bin/sh\n${held(30)}\nexec /usr/sbin/nginx "$@"\n`;
  await failing.write('/usr/local/sbin/nginx', wrapper, 0o755);
  // The agent gives up on a reload 15 s after the rollback arrives.
  const dropIn = `[Service]\nExecReload=-${held(10)}\n`;
  await reloading.write('/etc/systemd/system/nginx.service.d/hold.conf', dropIn);
  await reloading.exec('systemctl daemon-reload');
  for (const node of [failing, reloading]) await node.write('/run/hold', '');

  const before = last;
  await apply(spec(rounds.length + 1, { ...allAtOnce, fails: failing.name }));
  const state = 'systemctl show --property=ActiveState --value nginx';
  await lab.waitFor(async () => (await reloading.exec(state)).stdout.trim() === 'reloading', {
    what: 'the reload',
  });
  await failing.exec('rm /run/hold');
  await lab.waitFor(async () => (await cluster.node(reloading)).desired?.hash === before[2]?.desired, {
    what: 'the rollback',
  });
  await reloading.exec('rm /run/hold');
  t.equal((await follow()).code, 7);
  undone(t, failing.name, await ended(), before, await lab.waitFor(seeAll, { what: 'all nodes' }));
  t.equal(await reloading.mainPid('nginx'), firstPids[2]);
});

t.test('the controller was killed each time, mostly during a rollout, and no request failed', async (t) => {
  const shown = await cluster.controller.exec('systemctl show --property=NRestarts --value shoal-controller');
  t.equal(Number(shown.stdout), rounds.length);
  t.comment(`seed ${seed}: ${inProgress} of ${rounds.length} rollouts were in progress`);
  t.ok(inProgress >= rounds.length / 2);
  const results = Object.values(await traffic.stop());
  const requests = results.reduce((sum, result) => sum + result.requests, 0);
  const failures = results.flatMap((result) => result.failures);
  t.comment(`${requests} requests, ${failures.length} failed`);
  t.strictSame(failures, []);
  // A restart can fit between two requests.
  t.strictSame(await nginxPids(), firstPids, 'nginx was never restarted');
  for (const [index, node] of cluster.nodes.entries()) {
    if (results[index]?.failures.length === 0) continue;
    const { stdout } = await node.exec('journalctl -u nginx -o short-precise; cat /var/log/nginx/error.log');
    t.comment(`nginx on ${node.name}:\n${stdout}`);
  }
});
