import { once } from 'node:events';
import { cp, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type RunningController, startController } from '@shoal/controller';
import t, { type Test } from 'tap';
import { Agents } from '../agents.js';
import { shoal, temporaryDirectory } from '../demo.js';

const linked = ({ parts }: RunningController, count: number) =>
  until(`${count} nodes`, () => parts.nodes.views().filter((node) => node.connected).length === count);
const roleOf = ({ parts }: RunningController) => parts.takeover.view().role;
const noticesOf = async ({ parts }: RunningController) =>
  (await parts.status.view()).notices.map(({ code }) => code);
const command = (controller: RunningController, ...args: string[]) =>
  shoal('/', '--credentials', controller.credentialsFile, ...args);

/** Two running agents, and their stopped controller: its data is in `old`, with a copy in `new`. */
async function cluster(t: Test) {
  const directory = await temporaryDirectory(t);
  const network = await ownNetwork('127.83');
  const start = async (data: string, host: number) => {
    const at = `${network}.${host}`;
    const controller = await startController({
      env: {},
      logger: createLogger({ name: 'controller', level: 'silent' }),
      gossipKeySettleMs: 100,
      config: {
        dataDir: join(directory, data),
        http: { listen: `${at}:0` },
        // As if controller.yaml was copied to each new host.
        grpc: { listen: `${at}:9898`, advertise: [`${network}.1`] },
        gossip: { listen: `${at}:9896` },
      },
    });
    t.teardown(() => controller.stop());
    return controller;
  };
  const first = await start('old', 1);
  const agents = new Agents(t, { directory, network, controller: first.addresses.grpc });
  const { token } = await first.parts.tokens.create({ ttlMs: 600_000, uses: 3, createdBy: 'ann' });
  for (const number of [1, 2]) await agents.start(number, token);
  await linked(first, 2);
  await first.stop();
  await cp(join(directory, 'old'), join(directory, 'new'), { recursive: true });
  return { start, agents, directory, network, token };
}

t.test('a restored controller takes over, even without the present gossip key', async (t) => {
  const { start, agents, directory } = await cluster(t);
  const old = await start('old', 1);
  await linked(old, 2);
  await old.parts.gossipKeys.rotate([], { name: 'ann', role: 'admin', door: 'grpc' });
  await until('the rotation', () => old.parts.gossipKeys.view().rotation?.endedAt);
  await agents.stop('n2');
  await old.stop();

  const restored = await start('new', 2);
  t.equal(roleOf(restored), 'waiting');
  t.ok((await noticesOf(restored)).includes('controller-not-taken-over'));
  t.match(await command(restored, 'controller', 'take-over', '--wait', 'soon'), { code: 2 });
  t.match(await command(restored, 'controller', 'take-over', '--wait', '1s'), {
    code: 0,
    stdout: /\(this one\) +active/,
    stderr: /Not connected yet: .*n2/,
  });
  await linked(restored, 1);
  t.match(await restored.parts.takeover.takeOver('ann'), { term: 2 }, 'repeating it changes nothing');

  // Without a lease, it stays out of the gossip.
  await rm(join(directory, 'n2', 'lease.json'));
  await agents.start(2);
  await linked(restored, 2);

  const returned = await start('old', 1);
  await until('the standby', () => roleOf(returned) === 'standby');
  t.same(await noticesOf(returned), ['controller-standby']);
  t.match(await command(returned, 'node', 'drain', 'n1'), { code: 5, stderr: /on standby/ });
  t.match(await command(returned, 'token', 'create'), { code: 5, stderr: /on standby/ });
  await until('the warning', async () => (await noticesOf(restored)).includes('controller-duplicate'));
  t.equal(roleOf(restored), 'active');
});

t.test('a node that is not in the backup finds the new controller through its peers', async (t) => {
  const { start, agents, token } = await cluster(t);
  const old = await start('old', 1);
  await linked(old, 2);
  await until('the peers', () => old.parts.membership.members().length === 3);
  await agents.start(3, token);
  await linked(old, 3);
  await old.stop();
  const restored = await start('new', 2);
  await restored.parts.takeover.takeOver('ann');
  // Its token is still valid in the backup, so it enrolls again.
  await linked(restored, 3);
  t.match(restored.parts.nodes.view('n3'), { connected: true });
});

t.test('a copy of a running controller is on standby, and the operator chooses', async (t) => {
  const { start } = await cluster(t);
  let old = await start('old', 1);
  await linked(old, 2);
  const copy = await start('new', 2);
  t.same([old, copy].map(roleOf), ['active', 'standby']);
  t.match(await command(copy, 'controller', 'take-over'), { code: 2, stderr: /--yes/ });
  await copy.parts.takeover.takeOver('ann');
  await linked(copy, 2);
  await until('the standby', () => roleOf(old) === 'standby');
  await old.stop();
  old = await start('old', 1);
  t.equal(roleOf(old), 'standby', 'a restart keeps it');
  t.match(await old.parts.takeover.takeOver('ann'), { role: 'active', term: 3 });
  await linked(old, 2);
  await until('the standby of the copy', () => roleOf(copy) === 'standby');
});

t.test('of two copies that take over at the same time, exactly one stays active', async (t) => {
  const { start, directory } = await cluster(t);
  await cp(join(directory, 'new'), join(directory, 'third'), { recursive: true });
  const both = [await start('new', 2), await start('third', 3)];
  await Promise.all(both.map(({ parts }) => parts.takeover.takeOver('ann')));
  await until('a standby', () => both.map(roleOf).includes('standby'));
  await linked(await until('the winner', () => both.find((one) => roleOf(one) === 'active')), 2);
  t.same(both.map(roleOf).sort(), ['active', 'standby']);
});

t.test('no command is needed for another IP address, or for a copy at the same address', async (t) => {
  const { start } = await cluster(t);
  const moved = await start('old', 2);
  await linked(moved, 2);
  t.match(moved.parts.takeover.view(), { role: 'active', term: 1 });

  const copy = await (await cluster(t)).start('new', 1);
  await linked(copy, 2);
  t.match(copy.parts.takeover.view(), { role: 'active', term: 2 });
});

t.test('an agent that is enrolling stops without waiting for a silent controller', async (t) => {
  const { agents, network, token } = await cluster(t);
  await Promise.all([agents.stop('n1'), agents.stop('n2')]);
  // Any connection that stays open would keep this process alive.
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket.resume())).listen(9898, `${network}.1`);
  t.teardown(() => {
    silent.close();
    for (const one of sockets) one.destroy();
  });
  const [[socket]] = await Promise.all([once(silent, 'connection'), agents.start(3, token)]);
  await agents.stop('n3');
  t.notOk(socket.readableEnded, 'its attempt has not timed out yet');
});
