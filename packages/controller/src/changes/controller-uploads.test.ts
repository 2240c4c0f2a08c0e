import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ApplyResult, type OperationInput, sha256 } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { type RunningController, startController } from '../controller.js';
import { admin, agents, ended, fixture, options, specOf } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import { following, settled } from './git/git.test.support.js';

const { signal } = new AbortController();
const dayMs = 24 * 3_600_000;
const directoryOf = ({ config }: RunningController): string => join(config.dataDir, 'uploads');

/** Uploads a text as an archive, and returns its reference. It is stored as it is, without a look at its content. */
async function upload(
  { parts }: RunningController,
  service: string,
  text: string,
  actor: Actor = admin,
): Promise<string> {
  const file = { service, sha256: sha256(text), bytes: text.length };
  await parts.uploads.write({ ...file, data: Buffer.from(text).toString('base64') }, actor);
  await parts.uploads.add({ ...file, name: service }, actor, new AbortController().signal);
  return parts.uploads.record({ ...file, name: `${service}.tgz` }, actor);
}

/** A spec with `site` on n1 and `shop` on n2, with these parameters. */
const sites = (site = '', shop = ''): string => `cluster: shoal
rollout: { watch: 0s }
services:
  site:
    blueprint: nginx
    nodes: [n1]${site && `\n    params: { ${site} }`}
  shop:
    blueprint: nginx
    nodes: [n2]${shop && `\n    params: { ${shop} }`}
`;

/** Applies without confirming anything, and waits for the rollout. */
async function rollOut(
  controller: RunningController,
  input: OperationInput<'spec.apply'>,
  actor: Actor = admin,
): Promise<ApplyResult> {
  const applied = await controller.parts.specChanges.apply(
    { file: 'cluster.yaml', reason: '', ...input },
    actor,
  );
  await ended(controller, applied.revision);
  return applied;
}

async function cluster(t: Test) {
  const clock = { aheadMs: 0 };
  const controller = await startController({
    ...options(fixture(t), { uploads: { maxBytes: 100 } }),
    now: () => Date.now() + clock.aheadMs,
  });
  t.teardown(() => controller.stop());
  const nodes = await agents(t, controller, ['n1', 'n2']);
  const deploy = async (text: string, spec = sites()) => {
    const site = await upload(controller, 'site', text);
    await rollOut(controller, { spec, uploads: { site } });
    return site;
  };
  const stored = async () => (await controller.parts.revisions.get()).spec;
  return { ...controller.parts, controller, clock, nodes, deploy, stored };
}

t.test('a cut upload continues, and only a whole and intact one is stored', async (t) => {
  const { uploads, controller } = await cluster(t);
  const file = { service: 'site', name: 'site', sha256: sha256('abcdef'), bytes: 6 };
  const write = async (offset: number, text: string) =>
    (await uploads.write({ ...file, offset, data: btoa(text) }, admin)).offset;
  t.same([await write(0, 'abc'), await write(0, 'abc')], [3, 3], 'a repeated part is ignored');
  await t.rejects(uploads.add(file, admin, signal), /cut off after 3 of 6 bytes/);
  await write(3, 'xxx');
  await t.rejects(uploads.add(file, admin, signal), /doesn't match its checksum/);
  await t.rejects(write(0, 'abcdefg'), /more than 6 bytes/);
  t.same(readdirSync(directoryOf(controller)), []);
  await write(await write(0, 'abc'), 'def');
  await uploads.add(file, admin, signal);
  t.equal(await write(0, ''), 6, "it isn't sent twice");
  writeFileSync(join(directoryOf(controller), file.sha256), 'broken');
  t.equal(await write(0, ''), 0, 'unless the stored copy is damaged');
  await t.rejects(uploads.write({ ...file, bytes: 10e9 }, admin), /the limit is 1.0 GiB/);
  await upload(controller, 'site', 'a'.repeat(60));
  await t.rejects(upload(controller, 'site', 'b'.repeat(60)), /Uploads use 60 B of 100 B/);
});

t.test('cut uploads are shown, stay within the quota, and give way once they are abandoned', async (t) => {
  const { uploads, controller, clock } = await cluster(t);
  const write = (name: string, offset: number, length: number) =>
    uploads.write(
      { service: 'site', sha256: sha256(name), bytes: 60, offset, data: btoa('x'.repeat(length)) },
      admin,
    );
  await write('one', 0, 1);
  await write('two', 0, 50);
  await t.rejects(write('one', 1, 58), /including 50 B in unfinished uploads/);
  clock.aheadMs = 6 * 60_000;
  await upload(controller, 'shop', 'small');
  t.equal(await uploads.unfinishedBytes(), 51, 'they can continue while there is room');
  await upload(controller, 'shop', 'x'.repeat(95));
  t.equal(await uploads.unfinishedBytes(), 0);
});

t.test('a nearly full quota is announced, and its rest is kept for other teams', async (t) => {
  const { controller, uploadKeeper } = await cluster(t);
  const bob: Actor = { ...admin, name: 'bob', role: 'operator', scope: { services: ['shop', 'cart'] } };
  await upload(controller, 'shop', 'a'.repeat(60), bob);
  t.same(await uploadKeeper.quotaNotices(), []);
  await upload(controller, 'cart', 'b'.repeat(25), bob);
  t.match(await uploadKeeper.quotaNotices(), [{ text: /Uploads use 85 B of 100 B/ }]);
  t.match(await controller.parts.statusNotices(), [{ code: 'uploads-nearly-full' }]);
  await t.rejects(upload(controller, 'cart', 'c'.repeat(10), bob), /your services would use 95 B/);
  await t.rejects(upload(controller, 'shop', 'c'.repeat(10)), /shop would use 70 B/);
  await t.resolves(upload(controller, 'site', 'c'.repeat(15)));
});

t.test("the author's own file never loses or reverts a release unasked", async (t) => {
  const { controller, planner, revisions, deploy, stored } = await cluster(t);
  await deploy('one', sites('body: old'));
  const outdated = await stored();
  t.notMatch(outdated, 'body');
  const two = await deploy('two');
  t.equal((await revisions.get()).sentHash, sha256(sites()));
  t.has(await rollOut(controller, { spec: sites() }), { changed: false });
  t.same((await planner.plan({ spec: sites(), file: 'f', onNodes: false }, admin)).changes, []);
  await t.rejects(rollOut(controller, { spec: sites('', 'typo: 1') }), /cluster.yaml:10:/, 'lines stay');
  await rollOut(controller, { spec: sites('listenPort: 81') });
  t.match(await stored(), two);
  await t.rejects(rollOut(controller, { spec: outdated }), /release of site .* that of revision 1/);
  await t.rejects(rollOut(controller, { spec: sites('body: old') }), /with another source/);
  await rollOut(controller, { spec: sites('upload: ""') });
  await rollOut(controller, { spec: sites() });
  t.notMatch(await stored(), 'upload');
});

t.test('a worker follows the release of its application', async (t) => {
  const { controller, manifests, nodes } = await cluster(t);
  for (const node of nodes) node.close();
  const spec = `cluster: shoal
services:
  shop: { blueprint: app, nodes: all, params: { command: [./shop] } }
  worker: { extends: shop, params: { command: [./work] } }
`;
  const apply = (uploads = {}) =>
    controller.parts.specChanges.apply({ spec, file: 'f', reason: '', uploads }, admin);
  for (const text of ['one', 'two']) {
    const shop = await upload(controller, 'shop', text);
    const { revision } = await apply({ shop });
    t.has((await manifests.content(revision)).spec.services['worker']?.params, { upload: shop });
    await t.rejects(apply({ worker: shop }), /shares the release of shop/);
  }
});

t.test('a release that was rolled back is not kept', async (t) => {
  const { controller, nodes, deploy, stored } = await cluster(t);
  const good = await deploy('good');
  for (const node of nodes) node.behavior = 'fail';
  await deploy('bad');
  for (const node of nodes) node.behavior = 'converge';
  await rollOut(controller, { spec: sites() });
  t.match(await stored(), good);
});

t.test("a new service gets its author's newest upload, and nobody else's", async (t) => {
  const { controller, clock, stored } = await cluster(t);
  await upload(controller, 'site', 'one');
  clock.aheadMs = 10;
  const newest = await upload(controller, 'site', 'two');
  await upload(controller, 'shop', 'three', { ...admin, name: 'bob' });
  await rollOut(controller, { spec: sites() });
  t.same((await stored()).match(/[\w.]+@sha256:\w+/g), [newest]);
});

t.test('a checksum gives no access to the upload of another scope or node', async (t) => {
  const { controller, uploads, deploy } = await cluster(t);
  const site = await deploy('private');
  const bob: Actor = { ...admin, name: 'bob', role: 'operator', scope: { services: ['shop'] } };
  const outside = { code: 'permission_denied' };
  t.same(await uploads.list(undefined, bob), []);
  t.same(await uploads.list(undefined, { ...bob, scope: { sites: ['paris'] } }), []);
  await t.rejects(upload(controller, 'site', 'x', bob), outside);
  await t.rejects(rollOut(controller, { spec: sites(), uploads: { shop: site } }, bob), outside);
  await t.rejects(
    rollOut(controller, { spec: `${sites()}    perNode: { n2: { upload: "${site}" } }` }, bob),
    outside,
  );
  await t.rejects(
    rollOut(controller, { spec: sites('', `upload: { url: ["${site}"] }`) }, bob),
    /expected the text/,
  );
  const file = { service: 'shop', name: 'shop', sha256: sha256('private'), bytes: 7 };
  await t.rejects(uploads.add(file, bob, signal), /cut off after 0/);
  await t.rejects(uploads.part('n2', file.sha256, 0), /no service on n2/);
  t.equal(`${(await uploads.part('n1', file.sha256, 3)).data}`, 'vate');
  const shop = await upload(controller, 'shop', 'own', bob);
  t.has(await rollOut(controller, { spec: sites(), uploads: { shop } }, bob), { changed: true });
});

t.test('cleanup keeps what a revision uses, and the rest for a week', async (t) => {
  const { controller, uploads, uploadKeeper, specChanges, clock, deploy } = await cluster(t);
  for (const text of ['one', 'two', 'three', 'four']) await deploy(text, sites('', `body: ${text}`));
  await upload(controller, 'site', 'unused');
  await uploads.write({ service: 'site', sha256: sha256('cut'), bytes: 3, data: btoa('c') }, admin);
  const countsAfter = async (days: number) => {
    clock.aheadMs = days * dayMs;
    await uploadKeeper.clean();
    return [(await uploads.list('site', admin)).length, readdirSync(directoryOf(controller)).length];
  };
  t.same(
    [await countsAfter(0), await countsAfter(6), await countsAfter(8)],
    [
      [5, 6],
      [5, 5],
      [4, 4],
    ],
  );
  const remove = (text: string, force: boolean) =>
    uploads.remove({ service: 'site', sha256: sha256(text), force }, admin);
  for (const text of ['three', 'four']) await t.rejects(remove(text, true), /Revision [34] uses/);
  await t.rejects(remove('one', false), /Revision 1 uses/);
  await remove('one', true);
  t.same(await countsAfter(8), [3, 3]);
  t.match(await specChanges.restore({ revision: 1 }, admin), { warnings: [/upload of site is gone/] });
  await ended(controller, 5);
});

t.test('lost files are reported, block no other change, and can be uploaded again', async (t) => {
  const { controller, uploadKeeper, deploy } = await cluster(t);
  const site = await deploy('one');
  rmSync(directoryOf(controller), { recursive: true });
  t.match(await uploadKeeper.notices(), [{ code: 'upload-missing', subject: { name: 'site' } }]);
  t.has(await rollOut(controller, { spec: sites('', 'body: new') }), { changed: true });
  await t.rejects(rollOut(controller, { spec: sites(), uploads: { shop: site } }), /has no such upload/);
  await upload(controller, 'site', 'one');
  t.same(await uploadKeeper.notices(), []);
});

t.test('each controller gets a copy, also one that was away', { skip: needs('etcd') }, async (t) => {
  const controllers = await startControllers(t);
  const first = await controllers.leader();
  await controllers.all[2]?.stop();
  const text = 'x'.repeat(700_000);
  await upload(first, 'site', text);
  t.match(await first.parts.uploads.list('site', admin), [{ copies: 2 }]);
  await first.stop();
  const second = await controllers.leader();
  await controllers.start(2);
  await until('a copy on c3', async () => (await second.parts.uploads.list('site', admin))[0]?.copies === 2);
  rmSync(directoryOf(second), { recursive: true });
  t.same(await second.parts.uploadReplicas.read(sha256(text), 699_999), { data: btoa('x'), bytes: 700_000 });
});

t.test(
  "a release that Git doesn't name isn't blamed for a failed commit",
  { skip: needs('git') },
  async (t) => {
    const files = (site: string, body: string) => ({
      'cluster.yaml': specOf(body, `  site: { blueprint: nginx, nodes: all, ${site} }\n`),
    });
    const { controller, agent, work } = await following(t, files('', 'one'));
    const push = (site: string, body: string) => {
      agent.behavior = body === 'bad' ? 'fail' : 'converge';
      work.commit(body, files(site, body));
      return settled(controller);
    };
    const reference = await upload(controller, 'site', 'one');
    await push(`params: { upload: "${reference}" }`, 'one');
    t.match(await push('', 'bad'), { waiting: { reason: 'failed' } });
    t.has(await push('', 'fixed'), { waiting: null });
    t.match(await controller.parts.revisions.get(), { reason: 'fixed', spec: reference });
  },
);
