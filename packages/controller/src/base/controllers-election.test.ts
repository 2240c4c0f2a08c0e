import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import type { RunningController } from '../controller.js';
import { apply, fixture, specOf, start } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import { startEtcd, type TestEtcd } from './etcd/etcd.test.support.js';

t.setTimeout(300_000);
const skip = needs('etcd');
let etcd: TestEtcd;
if (!skip) etcd = await startEtcd(t);

t.test('one of three leads, and each next one continues with its data', { skip }, async (t) => {
  // With this lease, only a handover can change the leader before the test ends.
  const cluster = await startControllers(t, { etcd, options: () => ({ electionLeaseS: 600 }) });
  t.same(
    cluster.all.map(({ isLeading }) => isLeading),
    [true, false, false],
  );
  await apply(await cluster.leader(), specOf('one'));
  const third = await cluster.changeLeader('c3');
  t.equal(third.config.name, 'c3');
  t.match(await apply(third, specOf('one')), { revision: 1, changed: false });
  await third.stop();
  const next = await cluster.leader();
  t.match(await apply(next, specOf('two')), { revision: 2 });
  t.match(next.roster?.members(), [{ alive: true }, { alive: true }, { name: 'c3', alive: false }]);
  t.throws(() => next.roster?.stepDown('c3'), { message: /^Controller c3 isn't running/ });
  t.throws(() => next.roster?.stepDown('c9'), { message: 'No such controller: "c9"' });
  t.equal((await cluster.start(2)).isLeading, false, 'a controller that returns follows');
  await until('all are alive', () => next.roster?.members().every(({ alive }) => alive));
});

t.test('nothing keeps the state of former terms in memory', { skip }, async (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const cluster = await startControllers(t, { etcd, count: 2 });
  const former: WeakRef<object>[] = [];
  for (let term = 0; term < 6; term += 1)
    former.push(new WeakRef((await cluster.changeLeader()).parts.nodes));
  const kept = () => former.slice(0, -2).filter((nodes) => nodes.deref() !== undefined).length;
  await t.resolves(
    until(
      'former states are collected',
      () => {
        collect();
        return kept() === 0;
      },
      { intervalMs: 1000 },
    ),
  );
});

t.test(
  "a controller that can't open its state gives way, says why, and can lead later",
  { skip },
  async (t) => {
    const cluster = await startControllers(t, { etcd, count: 1 });
    const squatter = createServer().listen(0, '127.20.0.1').unref();
    await once(squatter, 'listening');
    const listen = `127.20.0.1:${(squatter.address() as AddressInfo).port}`;
    await cluster.start(1, { config: { gossip: { listen } } });
    const first = await cluster.leader();
    const second = () => first.roster?.members()[1];
    await until('c2 is known', second);
    first.roster?.stepDown();
    t.match(await until('the reason', () => second()?.problem), /^gossip\.listen: /);
    t.equal(await cluster.leader(), first);
    squatter.close();
    await first.stop();
    t.equal((await cluster.leader()).roster?.self.problem, undefined);
  },
);

t.test('a second process with the same name is refused', { skip }, async (t) => {
  const cluster = await startControllers(t, { etcd, count: 1 });
  await t.rejects(cluster.start(1, { electionLeaseS: 1, config: { name: 'c1' } }), {
    reason: 'controller-name-in-use',
    message: /^A controller named "c1" is already running on /,
  });
  t.ok(cluster.all[0]?.isLeading);
});

t.test('a removed controller stops and stays out, but its name is free', { skip }, async (t) => {
  const cluster = await startControllers(t, { etcd, count: 2 });
  const [first, second] = cluster.all as [RunningController, RunningController];
  await first.roster?.remove('c2');
  const refusal = { reason: 'controller-removed', message: 'Controller c2 was removed from the cluster' };
  await t.rejects(async () => second.ended, refusal);
  await second.stop();
  await rm(second.credentialsFile);
  await t.rejects(cluster.start(1), refusal);
  t.notOk(existsSync(second.credentialsFile), 'it issues itself no new credentials');
  await t.resolves(cluster.start(2, { config: { name: 'c2' } }));
});

t.test("a former leader can't remove a controller", { skip }, async (t) => {
  const cluster = await startControllers(t, { etcd, count: 2 });
  const former = await cluster.leader();
  await cluster.changeLeader();
  await t.rejects(async () => former.roster?.remove('c2'), { message: /this controller still leads$/ });
});

t.test('a data directory with an embedded store is refused', { skip }, async (t) => {
  const directory = fixture(t);
  await (await start(t, directory)).stop();
  await t.rejects(start(t, directory, { store: { etcd: etcd.settings() } }), {
    message: /has a cluster in its embedded store$/,
    hint: /shoal controller migrate/,
  });
});

t.test('an emptied etcd never gets a new cluster from known controllers', { skip }, async (t) => {
  const { all, settings, start } = await startControllers(t, { etcd, count: 2 });
  await etcd.ctl('del', '--prefix', `${settings.prefix}`);
  await until('both notice', () =>
    all.every(
      ({ isLeading, roster }) => !isLeading && roster?.storeProblem()?.reason === 'etcd-cluster-missing',
    ),
  );
  await all[0]?.stop();
  await t.rejects(start(0), {
    message: /^This controller belongs to a cluster, but etcd has no cluster under/,
  });
  t.equal(await etcd.ctl('get', '--prefix', `${settings.prefix}`), '');
  const dataDir = `${all[0]?.config.dataDir}`;
  await rm(join(dataDir, 'secrets.key'));
  await t.rejects(start(0), { message: /secrets\.key is missing$/ });
  await writeFile(join(dataDir, 'controller.json'), '{"id":');
  await t.rejects(start(0), { message: /controller\.json is damaged$/ });
});
