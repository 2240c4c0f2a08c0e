import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { startEtcd, type TestEtcd } from '../../base/etcd/etcd.test.support.js';
import { admin, agents, fixture } from '../../controller.test.support.js';
import { addController } from '../../host-commands.js';
import { enroll } from '../../serve/link/fake-agent.test.support.js';
import { readClusterFiles } from '../backup/records.js';
import type { AddOptions } from './add-controller.js';
import { installed, type TestHost } from './moving.test.support.js';

const skip = needs('etcd');
let etcd: TestEtcd;
if (!skip) etcd = await startEtcd(t);

async function cluster(t: Test) {
  const directory = fixture(t);
  const first = await installed(t, directory, 'c1', etcd.settings());
  await first.configure({
    blueprints: [join(directory, 'blueprints')],
    leaseTtl: '2h',
    certificateTtl: '30d',
    'log.level': 'warn',
  });
  await first.migrate('etcd');
  const leader = await first.start();
  const newToken = () => leader.parts.controllerChanges.createToken(admin);
  const { token } = await newToken();
  const add = ({ configFile }: TestHost, more?: Partial<AddOptions>) =>
    addController({ configFile, server: leader.addresses.grpc, token, ...more });
  return { directory, first, leader, token, newToken, add, second: await installed(t, directory, 'c2') };
}

t.test('a new controller gets keys and shared settings, from any controller', { skip }, async (t) => {
  const { directory, first, second, leader, add, newToken } = await cluster(t);
  await second.configure({ leaseTtl: '3h' });
  const { written, kept } = await add(second);
  t.same(written.toSorted(), [
    'blueprints',
    'certificateTtl',
    'cluster.name',
    'store.etcd.endpoints',
    'store.etcd.prefix',
  ]);
  t.same(kept, ['leaseTtl']);
  t.match(await readFile(second.configFile, 'utf8'), /^# A comment\./);
  t.equal((await stat(second.configFile)).mode & 0o777, 0o640);
  const files = await readClusterFiles(second.dataDir);
  t.same(Object.keys(files), ['secrets.key', 'backup.key', 'metrics-token']);
  t.same(files, await readClusterFiles(first.dataDir));

  const server = (await second.start()).addresses.grpc;
  const third = await installed(t, directory, 'c3');
  await t.rejects(add(third), { message: /used up/, hint: /shoal controller token/ });
  const { token } = await newToken();
  await t.rejects(add(third, { token, flags: { name: 'c2' } }), /already has a controller named "c2"/);
  await add(third, { server, token, flags: { name: 'third' } });
  await third.start();
  await until('three controllers', () => leader.roster?.members().at(2)?.name === 'third');
  await t.rejects(add(second, await newToken()), /already controller c2/);
});

t.test('only a valid token for a controller of this cluster gets the keys', { skip }, async (t) => {
  const { second, leader, add, token, newToken } = await cluster(t);
  const { tokens } = leader.parts;
  const forNode = { ttlMs: 60_000, uses: 1, createdBy: 'ann' };
  await t.rejects(add(second, await tokens.create(forNode)), /is for a node, not for a controller/);
  await t.rejects(enroll(leader.addresses.grpc, token, 'web1'), /is for a controller, not for a node/);
  await t.rejects(
    add(second, await tokens.create({ ...forNode, ttlMs: 0, for: 'controller' })),
    /expired at/,
  );
  const revoked = await newToken();
  await tokens.revoke(revoked.id);
  await t.rejects(add(second, revoked), /was revoked/);
  await t.rejects(add(second, { token: token.slice(0, -5) }), {
    message: /truncated/,
    hint: /shoal controller token/,
  });
  await leader.parts.adminCredentials.rotate();
  await t.rejects(add(second), /is no longer an admin/);
  const other = await second.start();
  await t.rejects(add(second, { server: other.addresses.grpc }), /from another CA/);
  await t.rejects(other.parts.controllerChanges.createToken(admin), /uses the embedded store/);
});

t.test('a host that is in use or not ready stays as it is, and can try again', { skip }, async (t) => {
  const { directory, second, add } = await cluster(t);
  const own = await second.start();
  await agents(t, own, ['web1']);
  await own.stop();
  await t.rejects(add(second), /manages another cluster/);
  const license = join(directory, 'license');
  await second.configure({ license });
  const state = async () => [
    await readFile(second.configFile, 'utf8'),
    await readClusterFiles(second.dataDir),
  ];
  const before = await state();
  await t.rejects(add(second, { force: true }), {
    reason: 'controller-files-missing',
    message: `${license} (license)`,
  });
  await writeFile(license, '');
  await t.rejects(
    add(second, { force: true, flags: { 'store.etcd': etcd.settings() } }),
    /isn't in the etcd/,
  );
  t.same(await state(), before);
  t.match(await add(second, { force: true }), { name: 'c2', running: false });
});

t.test('history is never left behind unasked, and a removed host can be added again', { skip }, async (t) => {
  const { first, second, leader, add, newToken } = await cluster(t);
  const remove = (name: string, force = false) =>
    leader.parts.controllerChanges.remove({ name, force }, 'ann', new AbortController().signal);
  await add(second);
  await (await second.start()).stop();
  await until('c2 is down', () => leader.roster?.members()[1]?.alive === false);
  await t.rejects(remove('c1'), /c1 is the leader/);
  await t.rejects(remove('c9'), /No such controller/);
  await t.rejects(remove('c2'), /c2 is down/);
  t.same(await remove('c2', true), { name: 'c2', leader: 'c1', historyBytes: null });
  await t.rejects(second.start(), /c2 was removed/);
  await add(second, await newToken());
  const again = await second.start();
  await leader.stop();
  await t.rejects(first.migrate('embedded'), /their own logs and metrics: c2/);
  await t.rejects(first.migrate('embedded', { force: true }), /Controllers are running on this etcd: c2/);
  await again.stop();
  await first.migrate('embedded', { force: true });
  await t.rejects(second.start(), /was moved from etcd/);
  await t.rejects(second.migrate('embedded', { force: true }), /was moved from etcd/);
});
