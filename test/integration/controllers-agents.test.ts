import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import type { RunningController } from '@shoal/controller';
import { startControllers } from '@shoal/controller/testing/controllers';
import t from 'tap';
import { Agents } from '../agents.js';
import { shoal, temporaryDirectory } from '../demo.js';

const linked = ({ parts }: RunningController, count: number) =>
  until(`${count} nodes`, () => parts.nodes.views().filter((node) => node.connected).length === count);
const output = async ({ credentialsFile }: RunningController, ...args: string[]) =>
  (await shoal('/', '--credentials', credentialsFile, ...args)).stdout;

async function metricsOf({ config, addresses }: RunningController): Promise<string> {
  const token = (await readFile(join(config.dataDir, 'metrics-token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}` };
  return (await fetch(`http://${addresses.http}/metrics`, { headers })).text();
}

t.test('agents join through a follower, learn of added controllers, and follow each leader', async (t) => {
  const directory = await temporaryDirectory(t);
  const controllers = await startControllers(t, { count: 1 });
  const [first, second] = [await controllers.leader(), await controllers.start(1)];
  const agents = new Agents(t, {
    directory,
    network: await ownNetwork('127.83'),
    controller: second.addresses.grpc,
  });
  const { token } = await first.parts.tokens.create({ ttlMs: 600_000, uses: 2, createdBy: 'ann' });
  for (const number of [1, 2]) await agents.start(number, token);
  await linked(first, 2);

  const third = await controllers.start(2);
  await until('the added address on the node', async () => {
    const { controller } = JSON.parse(await readFile(join(directory, 'n1/identity.json'), 'utf8'));
    return Buffer.from(controller?.claim.split('.')[0] ?? '', 'base64url').includes(third.addresses.grpc);
  });
  for (const [index, name] of ['c3', 'c1'].entries()) {
    const leader = await controllers.changeLeader(name);
    await linked(leader, 2);
    t.hasStrict(leader.parts.takeover.view(), { role: 'active', term: index + 2 });
    t.strictSame(
      (await leader.parts.status.view()).notices.filter(({ code }) => code.startsWith('controller-')),
      [],
    );
  }
});

t.test("a copy of etcd's data on other hosts gets the nodes only by a takeover", async (t) => {
  const directory = await temporaryDirectory(t);
  const controllers = await startControllers(t, { count: 1 });
  const original = await controllers.leader();
  const agents = new Agents(t, {
    directory,
    network: await ownNetwork('127.83'),
    controller: original.addresses.grpc,
  });
  await agents.start(
    1,
    (await original.parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' })).token,
  );
  await linked(original, 1);
  await original.stop();

  const { endpoints } = (await startControllers(t, { count: 0, directory })).etcd;
  const post = async (url: string, body: object) =>
    (await fetch(url, { method: 'POST', body: JSON.stringify(body) })).json();
  const everything = Object.fromEntries([
    ['key', 'AA=='],
    ['range_end', 'AA=='],
  ]);
  const found = await post(`${controllers.etcd.endpoints[0]}/v3/kv/range`, everything);
  for (const { key, value } of (found as { kvs: { key: string; value: string }[] }).kvs)
    await post(`${endpoints[0]}/v3/kv/put`, { key, value });
  const copy = await controllers.start(1, {
    config: { store: { etcd: { ...controllers.settings, endpoints } } },
  });
  t.equal(copy.parts.takeover.view().role, 'waiting');
  await copy.parts.takeover.takeOver('ann');
  await linked(copy, 1);
  await copy.stop();
});

t.test('every controller reports on the others and on etcd, even without etcd', async (t) => {
  const controllers = await startControllers(t, { count: 2 });
  const leader = await controllers.leader();
  const follower = await controllers.start(2, {
    config: { secondFactor: { required: true } },
    electionLeaseS: 10,
  });
  await controllers.all[1]?.stop();
  await until('the loss', async () => (await metricsOf(follower)).includes('shoal_controllers_offline 1'));
  await until('the check of etcd', async () => (await metricsOf(leader)).includes('shoal_etcd_quorum 1'));
  const list = await output(follower, 'controller', 'ls');
  t.comment(list);
  t.match(list, /c1 +leader .*\nc2 +offline .*\nc3 +follower /);
  t.match(list, /http:\S+ +leader +3\./);
  const status = await output(follower, 'status');
  t.match(status, 'controllers c1 (leader), c2 (offline), c3 (follower)');
  t.match(status, 'Controllers c3 and c1 have different settings: secondFactor.');
  t.match(status, 'shoal controller rm c2');
  t.match(await metricsOf(leader), 'shoal_controller_is_leader 1\n');
  const page = await metricsOf(follower);
  t.match(page, 'shoal_controller_is_leader 0\n');
  t.notMatch(page, /^shoal_(?!controller|etcd)|standby|on_hold/m, 'nothing that older rules use');
  t.notMatch(page, /^shoal_etcd_certificate/m, 'an unknown value has no series');

  await controllers.etcd.members[0]?.kill();
  await until('the outage', async () =>
    (await metricsOf(follower)).includes('shoal_controller_has_leader 0'),
  );
  await until('the leader to notice', () => leader.roster?.storeProblem());
  t.match(await metricsOf(leader), 'shoal_controller_has_leader 0');
  t.match(await output(leader, 'controller', 'ls'), /c1 +unknown .*knows no leader/s);
  const alone = await output(follower, 'controller', 'ls');
  t.comment(alone);
  t.match(alone, /c3 +unknown .*Controller c3 knows no leader.*etcd/s);
});
