import { blueprintHash } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { oldBlueprints } from '@shoal/common/testing/old-blueprints';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { admin, blueprint, logger, specOf } from '../controller.test.support.js';
import { renewLeases } from '../fleet/license/cluster-license.js';
import { createAuditLog } from '../records/audit/audit.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { chooseKeepers } from './checkpoints.js';
import { Scene } from './scene.test.support.js';

t.setTimeout(300_000);
const later = ['two', 'three', 'four'].map((body) => specOf(body));
const change = (spec: string) => ({ spec, file: 'cluster.yaml', reason: '', onNodes: false });
const canary = specOf('two', 'rollout: {strategy: canary, canary: {nodes: [a]}}');

function gotAnything({ received }: FakeAgent): boolean {
  return received.some((one) => one.offer || one.drain || one.checkpoint || one.gossipKeys.length > 0);
}

async function loseThreeRevisions(scene: Scene): Promise<void> {
  await scene.apply(...later);
  await scene.checkpointed();
  await scene.restore();
}

async function reachCanary(scene: Scene): Promise<void> {
  await scene.parts.specChanges.apply(change(canary), admin);
  await until('the canary', () => scene.parts.rollouts.current.at(-1)?.status === 'awaiting-promotion');
}

t.test(
  'a restored controller changes nothing, also after a restart, and adopts all that it missed',
  async (t) => {
    const scene = await Scene.create(t);
    const uploaded = blueprint.replace('name: web', 'name: shop').replace('default: hello', 'secret: true');
    await scene.parts.library.add({ place: 'shop', texts: new Map([['blueprint.yaml', uploaded]]) }, admin);
    await scene.parts.secrets.set('key', 'a secret value', admin);
    const spec = specOf('{secret: key}').replace('blueprint: web', 'blueprint: shop');
    await scene.enroll('c');
    await scene.parts.nodeChanges.remove('b', admin, { keepGossipKey: true });
    await scene.apply(specOf('two'), specOf('three'), spec);
    await scene.parts.nodeChanges.drain('a', undefined, admin);
    await scene.parts.gossipKeys.install();
    const gossipKeys = scene.parts.gossipKeys.current();
    await scene.checkpointed();
    await scene.restore();
    await scene.connect('a');
    await scene.restart();
    t.match((await scene.parts.status.view()).notices, [
      { text: /^a is ahead.*revision 4; the controller has 1/ },
    ]);
    await scene.connect('b', 'a');
    await scene.delivered();
    t.notOk(gotAnything(scene.agent('a')) || gotAnything(scene.agent('b')));
    t.match(await createAuditLog(scene.parts.store).list(1), [{ operation: 'recovery.hold' }]);
    t.same((await scene.parts.recovery.view()).newer?.changes.slice(2), [
      'Revision 4 by ann (succeeded): test',
      'Secret key was set',
      'Blueprint shop@1.0.0 was uploaded',
      'Node b was removed',
      'Node c joined',
      'Node a was drained',
      'The gossip key was changed',
    ]);

    t.same(await scene.parts.recovery.decide('adopt', admin), { revision: 4, rollout: 'none' });
    t.same((await scene.parts.auditKeeper.verify()).problems, []);
    await scene.agent('b').ended();
    t.notOk(gotAnything(scene.agent('b')), 'the removed node gets no keys');
    await scene.connect('c');
    await scene.checkpointed();
    t.same([...scene.agent('a').offers, ...scene.agent('c').offers], []);
    t.same(scene.parts.gossipKeys.current(), gossipKeys);
    t.same(scene.parts.drains.get('a'), ['*']);
    t.match(await scene.parts.secrets.list(), [{ name: 'key', revisions: [4] }]);
    t.match(await scene.parts.planner.plan(change(spec), admin), {
      nodes: [{ action: 'same' }, { action: 'same' }],
    });
    t.match(await scene.parts.specChanges.apply(change(spec), admin), { changed: false });
    await scene.enroll('d');
    await until('a new node gets the secret', () =>
      scene.agent('d').received.some(({ offer }) => offer?.secrets.length === 1),
    );
    await t.rejects(scene.parts.recovery.decide('apply', admin), {
      code: 'failed_precondition',
      reason: 'recovery-not-needed',
    });
  },
);

t.test('the restored spec is rolled out node by node, and a failure returns to the newer one', async (t) => {
  const scene = await Scene.create(t);
  await loseThreeRevisions(scene);
  await scene.connect('a', 'b');
  scene.agent('b').behavior = 'fail';
  t.same(await scene.parts.recovery.decide('apply', admin), { revision: 5, rollout: 'running' });
  t.equal(await scene.ended(5), 'failed');
  t.same(
    scene.agent('a').offers.map(({ revision }) => revision),
    [5, 4],
  );
  t.equal((await scene.parts.revisions.get(5)).spec, specOf('one'));
});

t.test('a node that the newer revisions left alone is enough to notice and adopt them', async (t) => {
  const scene = await Scene.create(t);
  await scene.apply(
    ...Array.from({ length: 12 }, (_, n) => specOf('one', `    perNode: {b: {body: v${n}}}`)),
  );
  await scene.checkpointed();
  await scene.restore();
  await scene.connect('a');
  t.same(await scene.parts.recovery.decide('adopt', admin), { revision: 13, rollout: 'none' });
  await scene.connect('b');
  await scene.delivered();
  t.same([scene.parts.holds.isHeld, scene.agent('b').offers], [false, []]);
  t.match(await scene.parts.revisions.diff(undefined, 4), { from: 1 }, 'only ten revisions are kept');
});

for (const areOld of [false, true]) {
  t.test(`a late node is noticed after its number was used again (old agents: ${areOld})`, async (t) => {
    const scene = await Scene.create(t, areOld);
    await scene.restart();
    await scene.connect('a');
    await scene.parts.specChanges.apply(change(specOf('lost')), admin);
    await until('a runs it', () => scene.agent('a').report.runningRevision === 2);
    if (!areOld) await scene.checkpointed();
    await scene.restore();
    await scene.connect('b');
    await scene.parts.specChanges.apply(change(specOf('other', 'rollout: {strategy: all-at-once}')), admin);
    await until('b runs it', () => scene.agent('b').report.runningRevision === 2);
    await scene.connect('a');
    t.match(await scene.parts.recovery.view(), { ahead: [{ node: 'a', revision: 2, verified: !areOld }] });
    t.notOk(gotAnything(scene.agent('a')));
    if (areOld) return;
    t.same(await scene.parts.recovery.decide('adopt', admin), { revision: 4, rollout: 'paused' });
    await scene.checkpointed();
    t.equal(scene.agent('b').offers.length, 1);
    await scene.parts.driver.request({ what: 'resume' }, admin);
    t.equal(await scene.ended(4), 'succeeded');
    t.equal(scene.agent('b').report.runningHash, scene.agent('a').report.runningHash);
    t.same(scene.agent('a').offers, []);
  });
}

t.test("a rollout in the backup that was aborted later doesn't continue", async (t) => {
  const scene = await Scene.create(t);
  await reachCanary(scene);
  await scene.backUp();
  await scene.connect('a', 'b');
  await scene.parts.driver.request({ what: 'abort' }, admin);
  await scene.ended(2);
  await scene.checkpointed();
  await scene.restore();
  await scene.connect('a', 'b');
  for (const view of [await scene.parts.rollouts.get(), (await scene.parts.status.view()).rollout])
    t.match(view, { message: /^The rollout is waiting, because the controller is on hold/ });
  await scene.parts.recovery.decide('adopt', admin);
  t.equal(await scene.ended(2), 'aborted');
  await scene.delivered();
  t.same([...scene.agent('a').offers, ...scene.agent('b').offers], []);
});

t.test(
  'old agents hold the controller back, and keep their state if the newest spec is applied',
  async (t) => {
    const scene = await Scene.create(t, true);
    await scene.apply(...later);
    scene.agent('a').sendReport({ draining: ['db', 'web'], services: [{ service: 'db', stopped: true }] });
    await scene.restore();
    await scene.connect('a');
    await t.rejects(scene.parts.recovery.decide('adopt', admin), {
      code: 'failed_precondition',
      reason: 'recovery-copy-missing',
    });
    t.same(await scene.parts.recovery.decide('apply-paused', admin), { revision: 5, rollout: 'paused' });
    await scene.connect('b');
    await scene.apply(specOf('four'));
    t.same([...scene.agent('a').offers, ...scene.agent('b').offers], []);
    t.same(scene.parts.drains.get('a'), ['web'], 'a stopped service is only drained until it is started');
  },
);

t.test("a damaged copy is ignored, and another node's is used", async (t) => {
  const scene = await Scene.create(t);
  await loseThreeRevisions(scene);
  const { checkpoint } = scene.agent('a');
  scene.agent('a').checkpoint = { ...checkpoint, copy: checkpoint?.copy?.slice(0, -1) ?? '' };
  await scene.connect('a');
  await t.rejects(scene.parts.recovery.decide('adopt', admin), {
    code: 'failed_precondition',
    reason: 'recovery-copy-missing',
  });
  await scene.connect('b');
  t.match(await scene.parts.recovery.decide('adopt', admin), { revision: 4 });
});

t.test('a claim without proof counts only after a start, and ends with the node', async (t) => {
  const scene = await Scene.create(t);
  const claim = async (runningHash: string): Promise<void> => {
    const agent = scene.agent('a');
    const payload = Buffer.from(JSON.stringify({ kind: 'checkpoint', run: 'x', at: 1, revision: 99 }));
    agent.checkpoint = { mark: { payload, signature: Buffer.alloc(64) } };
    agent.report = { ...agent.report, runningRevision: 99, runningHash };
    await scene.connect('a');
  };
  await claim('x');
  t.notOk(scene.parts.holds.isHeld);
  await scene.restart();
  await claim('y');
  t.match(await scene.parts.recovery.view(), { ahead: [{ node: 'a', verified: false }], newer: null });
  await scene.parts.nodeChanges.remove('a', admin);
  await until('the end of the hold', () => !scene.parts.holds.isHeld);
  await scene.restart();
  t.notOk(scene.parts.holds.isHeld);
});

t.test('a current backup and a restart during a rollback raise no alarm', async (t) => {
  const scene = await Scene.create(t);
  await scene.checkpointed();
  await scene.restore();
  await scene.connect('a', 'b');
  t.notOk(scene.parts.holds.isHeld);
  await reachCanary(scene);
  await scene.checkpointed();
  scene.agent('a').close();
  await scene.parts.driver.request({ what: 'abort' }, admin);
  await scene.restart();
  await scene.connect('a', 'b');
  t.equal(await scene.ended(2), 'aborted');
});

t.test("a node keeps a tier that the restored controller's license doesn't grant", async (t) => {
  const scene = await Scene.create(t);
  scene.agent('a').sendReport({ lease: { state: 'active', tier: 'premium' } });
  await loseThreeRevisions(scene);
  await scene.connect('a', 'b');
  renewLeases({ ...scene.parts, logger }, 0);
  await scene.delivered();
  t.same(
    ['a', 'b'].map((name) => scene.agent(name).received.some(({ lease }) => lease !== null)),
    [false, true],
  );
});

t.test('five nodes keep a copy, from every site', async (t) => {
  const places = [...'abcdefgh'].map((name) => ({ name, site: name === 'g' ? 'south' : 'north' }));
  t.same([...chooseKeepers(places)].sort(), [...'abcgh']);
});

t.test(
  'an adopted pin finds the earlier blueprint that only the checkpoint had',
  { skip: needs('git', 'git-history') },
  async (t) => {
    const scene = await Scene.create(t);
    for (const old of await oldBlueprints('nginx@1.6.0'))
      await scene.parts.store.transact({ writes: [putJson(keys.blueprint(blueprintHash(old)), old)] });
    await scene.restart();
    await scene.connect('a', 'b');
    const spec = specOf('two').replace('blueprint: web', 'blueprint: nginx@1.6.0');
    await scene.apply(spec);
    await scene.checkpointed();
    await scene.restore();
    await scene.connect('a', 'b');
    await t.rejects(scene.parts.library.get('nginx@1.6.0'), /There is no blueprint/);
    await scene.parts.recovery.decide('adopt', admin);
    t.match(await scene.parts.specChanges.apply(change(spec), admin), { changed: false });
  },
);
