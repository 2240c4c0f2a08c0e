import { setTimeout as pause } from 'node:timers/promises';
import type {
  ControllersView,
  ControllerView,
  GossipKeysView,
  NodeView,
  RevisionView,
  RolloutView,
} from '@shoal/common';
import { isRolloutEnded } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { moveToEtcd } from '../../cluster/controllers.js';
import { describeLoad, type Load, startLabLoad } from '../../cluster/load.js';
import { RestClient } from '../../cluster/rest-client.js';
import { SteadyChanges } from '../../cluster/steady-changes.js';
import { addTicker, foundLines, stopTicker, writtenLines } from '../../cluster/ticker.js';
import { type Host, waitFor } from '../../machine/lab.js';
import { keepControllerDown, killController, startController } from '../../machine/outage.js';

// Three controllers, each with an etcd member, and five agents. The leader fails ten times while requests, changes
// and log lines keep coming. `SHOAL_LAB_SEED` repeats the times of the run that printed it.

const seed = Number(process.env['SHOAL_LAB_SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const random = seededRandom(seed);
const backends = ['web1', 'web2', 'web3', 'web4'];
const startedAt = Date.now();

const spec = (body: string, batch = 2): string => `
cluster: shoal
# All hosts share one machine's processors, so latency says nothing about a change.
rollout: { strategy: batches, batch: ${batch}, gate: { observe: 2s, maxLatencyIncrease: 10000 } }
services:
  ticks: { blueprint: ticker, nodes: all, params: { rate: 50 } }
  web: { blueprint: nginx, nodes: [${backends}], params: { port: 8081, body: ${body} } }
  balancer:
    blueprint: haproxy
    nodes: [lb]
    needs: [web]
    params: { service: web, port: 8081, maxConnections: 400 }
`;

/** Each causes a fault, and returns its repair. */
const faults = {
  async 'kill -9'(host) {
    await keepControllerDown(host);
    await host.exec(killController);
    return () => startController(host);
  },
  async 'kill -9 and restart'(host) {
    await host.exec(killController);
    return async () => undefined;
  },
  async 'power cut'(host) {
    await host.powerCut();
    return () => host.boot();
  },
  async freeze(host) {
    const pid = await host.mainPid('shoal-controller');
    await host.freeze(pid);
    return () => host.thaw(pid);
  },
  async 'network cut'(host) {
    await host.isolate(true);
    return () => host.isolate(false);
  },
} satisfies Record<string, (host: Host) => Promise<() => Promise<void>>>;

const rounds: readonly (readonly [keyof typeof faults, 'rollout' | 'key rotation' | 'idle'])[] = [
  ['kill -9', 'rollout'],
  ['kill -9', 'idle'],
  ['power cut', 'rollout'],
  ['kill -9', 'key rotation'],
  ['freeze', 'rollout'],
  ['kill -9 and restart', 'idle'],
  ['network cut', 'rollout'],
  ['kill -9 and restart', 'rollout'],
  ['kill -9', 'idle'],
  ['kill -9', 'rollout'],
];

let cluster: Cluster;
let clients: RestClient[];
let first: RestClient;
let load: Load;
let changes: SteadyChanges;
/** The reasons of all applied revisions, newest first. */
const applied = ['first'];
const outages: { changeMs: number; agentsMs: number }[] = [];

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const eventually = <T>(what: string, condition: () => T | Promise<T>) =>
  waitFor(condition, { what, timeoutMs: 120_000, intervalMs: 300 });

async function leaderOf(client: RestClient): Promise<RestClient | undefined> {
  const { active } = await client.get<ControllerView>('controller');
  return clients.find(({ host }) => host.name === active?.host);
}

/** Waits until etcd has all members and each controller has confirmed a new change. */
async function whole(): Promise<void> {
  const since = performance.now();
  await eventually('all members of etcd', () =>
    first.host.exec(`etcdctl --endpoints=${first.host.address}:2379 endpoint health --cluster`),
  );
  for (const client of clients) {
    await eventually(`a change through ${client.host.name}`, () =>
      changes.confirmed.some(({ through, sentAt }) => through === client && sentAt > since),
    );
  }
}

/** Lets the leader fail, and repairs it when the cluster works again. Returns what was measured. */
async function failOver(leader: RestClient, fault: keyof typeof faults): Promise<string> {
  const witness = clients.find((client) => client !== leader) as RestClient;
  const repair = await faults[fault](leader.host);
  const failedAt = performance.now();
  const change = await eventually('a change', () =>
    changes.confirmed.find(({ sentAt }) => sentAt > failedAt),
  );
  await eventually('all agents to connect', async () =>
    (await witness.get<{ nodes: NodeView[] }>('nodes')).nodes.every(({ connected }) => connected),
  );
  const outage = { changeMs: change.endedAt - failedAt, agentsMs: performance.now() - failedAt };
  outages.push(outage);
  await repair();
  await whole();
  const errors = changes.ended.filter((one) => one.error && one.through !== leader && one.endedAt > failedAt);
  return `a change after ${seconds(outage.changeMs)}, all agents after ${seconds(outage.agentsMs)}, errors from the other controllers: ${errors.length}`;
}

const rollout = (): Promise<RolloutView> => first.get('rollout');
const gossipKeys = (): Promise<GossipKeysView> => first.get('gossip-keys');

async function isInLastBatch(): Promise<boolean> {
  const { nodes } = await rollout();
  return nodes.length > 0 && nodes.every(({ status }) => status !== 'pending');
}

async function rolloutSucceeds(t: Test, body: string): Promise<void> {
  const view = await eventually('the rollout to end', async () => {
    const now = await rollout();
    return isRolloutEnded(now.status) ? now : undefined;
  });
  t.match(view, { revision: applied.length, status: 'succeeded' });
  for (const name of backends) {
    const url = `http://${cluster.lab.host(name).address}:8081/`;
    const served = async () => (await cluster.lab.fetch(url)).body === body;
    t.ok(await eventually(`${name} to serve ${body}`, served));
  }
}

async function rotationSucceeds(t: Test): Promise<void> {
  await eventually('the rotation to end', async () => (await gossipKeys()).rotation?.stage === 'done');
  const { keys, members, rotation } = await gossipKeys();
  t.same(
    keys.map(({ fingerprint, usedBy }) => [fingerprint, usedBy]),
    [[rotation?.to, members]],
  );
}

t.setTimeout(1_200_000);

t.afterEach(async (t) => {
  if (!t.passing()) t.comment(await cluster?.journals());
});

t.teardown(async () => {
  await Promise.allSettled([load?.stop(), changes?.stop()]);
  await cluster?.destroy();
});

await t.test('a cluster with one controller gets two more', async (t) => {
  t.comment(`seed ${seed}`);
  const spares = ['controller2', 'controller3'];
  cluster = await createCluster({ nodes: ['lb', ...backends], spares });
  const { lab, controller } = cluster;
  await addTicker(cluster);
  await cluster.apply(spec('first', backends.length), 'first');
  const token = (await cluster.shoal(['api-token', 'create', 'lab', '--role', 'admin'])).stdout.trim();
  await eventually('the balancer', () => controller.exec('curl -fsS http://lb/'));
  load = startLabLoad(lab, { targets: [`http://${lab.host('lb').address}`], requestsPerSecond: 100 });
  const others = spares.map((name) => lab.host(name));
  await moveToEtcd(cluster, others);
  first = new RestClient(controller, token);
  clients = [first, ...others.map((host) => new RestClient(host, token))];
  changes = new SteadyChanges(clients);
  await whole();
  t.equal((await first.get<ControllersView>('controllers')).controllers.length, 3);
});

for (const [index, [fault, activity]] of rounds.entries()) {
  // Later rounds would only wait for their timeouts.
  if (!t.passing()) break;
  await t.test(`round ${index + 1}: ${fault}, ${activity}`, async (t) => {
    const body = `round-${index + 1}`;
    if (activity === 'rollout') {
      // Applying the same spec again changes nothing.
      await eventually('the spec to be applied', () =>
        first.post('spec/apply', { spec: spec(body), reason: body }),
      );
      applied.unshift(body);
      // On a busy machine, the pause below always ends during the first batch.
      if (applied.length % 2 === 1) await eventually('the last batch', isInLastBatch);
    }
    if (activity === 'key rotation')
      await eventually(
        'a rotation',
        async () => (await gossipKeys()).rotation ?? first.post('gossip-keys/rotate'),
      );
    await pause(random() * (activity === 'idle' ? 2000 : 6000));
    const moment = await eventually('the progress', async () => {
      if (activity === 'rollout')
        return `rollout: ${(await rollout()).nodes.map(({ status }) => status).join(' ')}`;
      return activity === 'idle' ? activity : `key rotation: ${(await gossipKeys()).rotation?.stage}`;
    });
    const leader = await eventually('a leader', () => leaderOf(first));
    t.comment(`${fault} of ${leader.host.name} (${moment}): ${await failOver(leader, fault)}`);
    if (activity === 'rollout') await rolloutSucceeds(t, body);
    if (activity === 'key rotation') await rotationSucceeds(t);
    t.same(
      await eventually('the changes', () => changes.lost(leader)),
      [],
      'the former leader shows all changes',
    );
  });
}

t.test('no change was lost', async (t) => {
  await changes.stop();
  const lost = await changes.lost(first);
  t.same(lost, []);
  const { revisions } = await first.get<{ revisions: RevisionView[] }>('revisions');
  t.same(
    revisions.map(({ reason }) => reason),
    applied,
  );
  await t.resolves(cluster.shoal(['audit', 'verify']), 'all leaders wrote one audit chain');
  for (const [key, what] of [
    ['changeMs', 'a change is possible'],
    ['agentsMs', 'all agents are back'],
  ] as const) {
    const times = outages.map((outage) => outage[key]);
    t.comment(`until ${what}: ${seconds(Math.min(...times))} to ${seconds(Math.max(...times))}`);
  }
  t.comment(`${changes.confirmed.length} confirmed changes, ${lost.length} lost`);
});

t.test('no request to the service failed', async (t) => {
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.ok(report.requests > 1000);
  t.equal(report.strictFailures, 0);
});

t.test('each controller finds every log line once', async (t) => {
  const total = { written: 0, lost: 0, doubled: 0 };
  await Promise.all(cluster.nodes.map(stopTicker));
  for (const node of cluster.nodes) {
    const written = await writtenLines(node);
    total.written += written.length;
    for (const client of clients) {
      const found = await eventually(`the last line of ${node.name}`, async () => {
        const lines = (await foundLines(client, node, startedAt, Date.now())).map(({ line }) => line);
        return lines.includes(written.at(-1) ?? '') ? lines : undefined;
      });
      const distinct = new Set(found);
      const lost = written.filter((line) => !distinct.has(line)).length;
      const doubled = found.length - distinct.size;
      t.same({ lost, doubled }, { lost: 0, doubled: 0 }, `${node.name} through ${client.host.name}`);
      total.lost += lost;
      total.doubled += doubled;
    }
  }
  t.comment(`${total.written} log lines, ${total.lost} lost, ${total.doubled} doubled`);
});
