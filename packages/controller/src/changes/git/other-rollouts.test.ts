import { blueprintFilesOf } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { admin, awaitsPromotion, blueprint, ended, twoServices } from '../../controller.test.support.js';
import { encrypt } from '../../records/vault/sops.test.support.js';
import { enroll, FakeAgent } from '../../serve/link/fake-agent.test.support.js';
import { call, following, settled } from './git.test.support.js';

const skip = needs('git');

/** Two nodes run revision 1. */
async function scene(t: Test) {
  const { controller, work, agent } = await following(t, { 'cluster.yaml': twoServices('w1', 'a1') });
  const { grpc } = controller.addresses;
  const { token } = await controller.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
  const second = new FakeAgent(grpc, await enroll(grpc, token, 'n2'));
  t.teardown(() => second.close());
  await second.connect();
  await until('its manifest', () => controller.parts.nodes.measured('n2')?.runningRevision === 1);
  const push = (...spec: Parameters<typeof twoServices>) => {
    work.commit(spec.join(), { 'cluster.yaml': twoServices(...spec) });
    return call(controller, 'git.sync', {});
  };
  const running = () =>
    [agent, second].map(({ offers }) =>
      offers
        .at(-1)
        ?.services.map(({ params }) => params['body'])
        .sort()
        .join(),
    );
  /** The services that the commit's rollout owns. */
  const release = async (files: Readonly<Record<string, string>>) => {
    work.commit('Release', files);
    await settled(controller);
    return controller.parts.rollouts.shown?.services;
  };
  const notices = async (code: string) =>
    (await controller.parts.status.view()).notices.filter((one) => one.code === code).map(({ text }) => text);
  return { ...controller.parts, controller, agent, push, release, running, notices };
}

/** Revision 2 is a waiting canary of `web`, and revision 3 has changed `api`. */
async function withCanary(t: Test) {
  const made = await scene(t);
  await made.push('w2', 'a1', 'canary');
  await awaitsPromotion(made.controller, 2);
  await made.push('w2', 'a2');
  await ended(made.controller, 3);
  return made;
}

t.test("a commit passes another service's canary, and runs once both have succeeded", { skip }, async (t) => {
  const { controller, driver, gitSource, push, running } = await withCanary(t);
  t.same(running(), ['a2,w2', 'a2,w1']);
  t.has(await gitSource.sync(), { running: { revision: 1 }, rollingOut: { revision: 2 }, waiting: null });
  t.has(await push('w3', 'a2'), { waiting: { reason: 'busy' } });
  await push('w2', 'a2');
  await driver.request({ what: 'promote' }, admin);
  t.has(await settled(controller), { running: { revision: 3 }, waiting: null });
});

t.test(
  "a change that is undone behind a later commit is reported, and doesn't return",
  { skip },
  async (t) => {
    const { controller, driver, rollouts, push, running } = await withCanary(t);
    await driver.request({ what: 'abort' }, admin);
    await until('the corrected spec', () => rollouts.versions.latest === 4);
    t.match(await settled(controller), {
      paused: null,
      running: { revision: 1 },
      waiting: { text: /^Revision 2 was aborted/ },
    });
    await push('w2', 'a3');
    t.has(await settled(controller), { running: { revision: 1 }, waiting: { reason: 'failed' } });
    t.same(running(), ['a3,w1', 'a3,w1']);
    await push('w1', 'a3');
    t.has(await settled(controller), { running: { revision: 5 }, waiting: null });
    t.same(running(), ['a3,w1', 'a3,w1']);
  },
);

const specWith = (...spec: Parameters<typeof twoServices>) => ({ 'cluster.yaml': twoServices(...spec) });

/** Makes the first node refuse the next rollout, and accept its rollback. */
async function failing({ agent, release }: Awaited<ReturnType<typeof scene>>, files: Record<string, string>) {
  const offers = agent.offers.length;
  agent.behavior = 'fail';
  const released = release(files);
  await until('the offer', () => agent.offers.length > offers);
  agent.behavior = 'converge';
  return released;
}

t.test('commits of other services pass a release that was undone', { skip }, async (t) => {
  const c = await scene(t);
  await failing(c, specWith('bad', 'a1'));
  const offers = c.agent.offers.length;
  for (const api of ['a2', 'a3']) {
    t.same(await c.release(specWith('bad', api)), ['api']);
    t.same(c.running(), [`${api},w1`, `${api},w1`]);
    t.match(await c.notices('git-commit-waiting'), [/isn't applied to web\. Revision 2 failed/]);
  }
  t.same(await failing(c, specWith('bad', 'worse')), ['api']);
  t.same(await c.release(specWith('bad', 'a4')), ['api']);
  t.notMatch(JSON.stringify(c.agent.offers.slice(offers)), '"bad"');
  t.notMatch(JSON.stringify(await c.gitSource.view(true)), 'web', 'not with a scope');

  const misspelled = {
    'cluster.yaml': twoServices('bad', 'a4, bdy: 1').replace('params: {', 'params: {\n\n     '),
  };
  await c.release(misspelled);
  t.match((await settled(c.controller)).waiting?.problems, [{ position: { line: 9 } }]);
  t.same(await c.release(specWith('bad', 'a4', 'all-at-once')), ['web'], 'a setting may be the fix');
  t.has(await settled(c.controller), { waiting: null, notices: [] });
});

t.test(
  'a commit renews secrets and blueprints only for the services that it changes',
  { skip },
  async (t) => {
    const c = await scene(t);
    await c.secrets.set('key', 'first', admin);
    await c.release(specWith('{secret: key}', 'a1'));
    await c.secrets.set('key', 'second', admin);
    const newer = blueprint.replace('1.0.0', '1.1.0');
    await c.library.add(blueprintFilesOf({ 'blueprint.yaml': newer }, 'web'), admin);
    t.same(await c.release(specWith('{secret: key}', 'a2')), ['api']);
    t.same(await c.notices('changes-pending'), [
      'Not rolled out yet: the new value of secret key for web',
      'Not rolled out yet: blueprint web@1.1.0 for web',
    ]);
    await call(c.controller, 'git.retry', {});
    await settled(c.controller);
    t.same([c.rollouts.shown?.services, await c.notices('changes-pending')], [['web'], []]);

    await c.secrets.set('key', 'third', admin);
    await c.release({
      'cluster.yaml': twoServices('{secret: key}', 'a2').replace('all\n', 'all\n    drift: repair\n'),
    });
    t.same(await c.notices('changes-pending'), []);
  },
);

t.test(
  "a commit's own secrets and blueprints reach their services",
  { skip: needs('git', 'sops') },
  async (t) => {
    const c = await scene(t);
    const age = await c.secrets.recipient();
    const sops = async (web: string, api: string) => {
      let text = '';
      await t.test('sops', async (t) => {
        text = encrypt(t, 'a.yaml', `web: value-${web}\napi: value-${api}`, { age });
      });
      return { 'secrets.sops.yaml': text };
    };
    await call(c.controller, 'git.follow', { blueprints: ['api'] });
    await c.release({ ...specWith('{secret: web}', '{secret: api}'), ...(await sops('w1', 'a1')) });
    t.same(await c.release(await sops('w2', 'a1')), ['web']);
    const api = blueprint.replaceAll('web', 'api').replace('1.0.0', '1.1.0');
    t.same(await c.release({ 'blueprints/api/blueprint.yaml': api }), ['api']);
    t.same(await failing(c, await sops('bad', 'a1')), ['web']);
    t.same(await c.release(await sops('bad', 'a2')), ['api']);
    t.match(await c.notices('git-commit-waiting'), [/isn't applied to web/]);
    t.same(await c.release(await sops('w3', 'a2')), ['web']);
    t.has(await settled(c.controller), { waiting: null });
  },
);

t.test("a commit leaves another service's watch running", { skip }, async (t) => {
  const { controller, rollouts, push } = await scene(t);
  for (const api of ['a1', 'a2']) {
    await push('w2', api);
    await settled(controller);
  }
  t.equal(rollouts.find(2)?.watch?.status, 'watching');
  t.has(await settled(controller), { running: { revision: 3 } });
});

t.test('a refused release stays as it is while other commits are applied', { skip }, async (t) => {
  const { controller, driver, rollouts, queue, push, running } = await scene(t);
  await push('w2', 'a1', 'canary');
  await awaitsPromotion(controller, 2);
  await driver.request({ what: 'abort', keep: true }, admin);
  await ended(controller, 2);
  const mark = (migrated: string[]) =>
    queue.run(async () => {
      for (const state of rollouts.current)
        await rollouts.put({ state: { ...state, migrated }, targets: [] });
    });
  await mark(['web']);
  for (const api of ['a2', 'a3']) {
    await push('w2', api);
    t.has(await settled(controller), {
      paused: null,
      running: { revision: 1 },
      waiting: { reason: 'failed' },
    });
    t.same(running(), [`${api},w2`, `${api},w1`]);
  }
  // This blueprint has no releases, so w3 would count as the version from before the migration.
  await mark([]);
  await push('w3', 'a3');
  t.has(await settled(controller), { waiting: null });
  t.same(running(), ['a3,w3', 'a3,w3']);
});
