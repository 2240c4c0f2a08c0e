import type { NodeView, StatusView, TrafficView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ConsoleSession } from '../../cluster/console-session.js';
import { noticeAppears, noticeEnds } from '../../cluster/notices.js';
import { procedure } from '../../cluster/procedure.js';
import {
  addTicker,
  foundLines,
  renameLog,
  reopenLog,
  stopTicker,
  writtenLines,
} from '../../cluster/ticker.js';
import { startTraffic, type Traffic } from '../../cluster/traffic.js';
import type { Host } from '../../machine/host.js';
import { killController } from '../../machine/outage.js';
import { type SmallDisk, useSmallDisk } from '../../machine/small-disk.js';

// Full disks.

const commands = procedure('A full disk', {}, 'guides/full-disk.md');
const startedAt = Date.now();
let cluster: Cluster;
let node: Host;
let session: ConsoleSession;
let nodeDisk: SmallDisk;
let controllerDisk: SmallDisk;
let traffic: Traffic;

const spec = (body: string) => `
cluster: shoal
rollout: { gate: { observe: 0s } }
services:
  ticks: { blueprint: ticker, nodes: all, params: { rate: 100 } }
  web: { blueprint: nginx, nodes: all, params: { port: 8080, body: ${body} } }
`;
const url = () => `http://${node.address}:8080/`;
const until = (what: string, condition: () => Promise<unknown>) =>
  cluster.lab.waitFor(condition, { what, timeoutMs: 150_000, intervalMs: 1000 });
const connected = () =>
  until('the node to connect', async () => (await cluster.ask<NodeView[]>('node', 'ls'))[0]?.connected);
const logged = (host: Host, text: string) =>
  until(`"${text}" in the log`, () => host.exec(`journalctl -u 'shoal-*' -o cat | grep -q '${text}'`));
const crashes = async (host: Host, unit: string) =>
  Number((await host.exec(`journalctl -u ${unit} -o cat | grep 'Scheduled restart' | wc -l`)).stdout);

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1'] });
  node = cluster.lab.host('node1');
  session = new ConsoleSession(cluster.controller);
  await session.firstRun();
  nodeDisk = await useSmallDisk(node, 'agent');
  controllerDisk = await useSmallDisk(cluster.controller, 'controller');
  await addTicker(cluster);
  await connected();
  await cluster.apply(spec('one'), 'first');
  traffic = startTraffic(cluster.lab, [url()]);
});

t.teardown(async () => {
  await traffic?.stop();
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test("an agent's disk is full, through a change, a restart and a log rotation", async (t) => {
  await nodeDisk.fill();
  for (const spool of ['logs', 'stats']) await logged(node, `spool/${spool}.*the spool cannot be written`);
  const refused = await cluster.apply(spec('two'), 'on a full node', { check: false });
  t.equal(refused.code, 7);
  t.match(refused.stdout + refused.stderr, /no space left on the disk/);
  t.comment(await noticeAppears(cluster, /disk of node node1 .* is full/));
  t.match((await node.exec(commands('df -h'))).stdout, /100% \/var\/lib\/shoal/);

  await node.exec('systemctl restart shoal-agent');
  await until('the agent to answer', () => node.exec('shoal status --local'));
  await connected();
  await renameLog(node);
  await reopenLog(node);

  await nodeDisk.free();
  await cluster.controller.exec(commands('rollout retry'), { timeoutMs: 300_000 });
  await until('revision 2', async () => (await session.get<StatusView>('status')).revision.running === 2);
  await noticeEnds(cluster, /disk of node/);
  t.equal(await crashes(node, 'shoal-agent'), 0, 'the agent never crashed');
});

t.test("the controller's disk is full, through a change, a restart and a kill", async (t) => {
  const { controller } = cluster;
  await controllerDisk.fill();
  await logged(controller, 'records not stored');
  const refused = await cluster.apply(spec('three'), 'on a full controller', { check: false });
  t.not(refused.code, 0);
  t.match(refused.stderr, /No space left for the controller's state.*\n.*this change was not saved/);

  for (const restart of ['systemctl restart shoal-controller', killController]) {
    await controller.exec(restart);
    await connected();
  }
  t.comment(await noticeAppears(cluster, /disk of the controller .* is full/));
  const { revision } = await session.get<StatusView>('status');
  t.same(revision, { running: 2, latest: 2 }, 'the console still works');

  await controllerDisk.free();
  await noticeEnds(cluster, /disk of the controller/);
  await cluster.apply(spec('three'), 'with space');
  t.equal(await crashes(controller, 'shoal-controller'), 1, 'it only ended when it was killed');
});

t.test('every request was answered and counted once, and every log line arrived once', async (t) => {
  const { requests = 0, failures = [], bodies = {} } = (await traffic.stop())[url()] ?? {};
  t.same(failures, []);
  t.same(
    Object.keys(bodies).map((body) => body.trim()),
    ['one', 'two', 'three'],
  );
  await stopTicker(node);
  const written = await writtenLines(node);
  let found: string[] = [];
  let counted = 0;
  const hasAll = async () => {
    found = (await foundLines(session, node, startedAt, Date.now())).map(({ line }) => line);
    const { groups } = await cluster.ask<TrafficView>('traffic', '--service', 'web', '--since', '30m');
    counted = groups[0]?.total.requests ?? 0;
    return found.length >= written.length && counted >= requests;
  };
  await t.resolves(until('all lines and requests', hasAll));
  const distinct = new Set(found);
  const lost = written.filter((line) => !distinct.has(line)).length;
  const twice = found.length - distinct.size;
  t.comment(`${written.length} lines written, ${lost} lost, ${twice} twice`);
  t.comment(`${requests} requests, ${failures.length} failed, ${counted} counted`);
  t.same({ lost, twice, counted }, { lost: 0, twice: 0, counted: requests });
});
