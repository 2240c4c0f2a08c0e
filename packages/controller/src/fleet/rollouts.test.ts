import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RolloutView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { RunningController } from '../controller.js';
import {
  admin,
  agents,
  apply,
  blueprint,
  ended,
  fixture,
  specOf,
  start,
} from '../controller.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';
import type { RolloutRequest } from './rollout/driver.js';

const rolloutOf = (strategy: string): string => `rollout: ${strategy}\n`;
const ask = (controller: RunningController, request: RolloutRequest): Promise<RolloutView> =>
  controller.parts.driver.request(request, admin);
const statuses = async ({ parts }: RunningController): Promise<string[]> =>
  (await parts.rollouts.get()).nodes.map(({ node, status }) => `${node} ${status}`);
const bodies = (list: readonly FakeAgent[]): unknown[] =>
  list.map(({ offers }) => offers.at(-1)?.services[0]?.params['body']);

t.test(
  'a canary is promoted, a later node fails, and every node returns to its previous revision',
  async (t) => {
    const controller = await start(t, fixture(t));
    const { parts } = controller;
    const all = await agents(t, controller, ['a', 'b', 'c']);
    const [a, b, c] = all as [FakeAgent, FakeAgent, FakeAgent];
    await apply(controller, specOf('one'));
    await ended(controller, 1);
    b.behavior = 'fail';
    await apply(
      controller,
      specOf('two', rolloutOf('{strategy: canary, gate: {observe: 3s, minRequests: 5}}')),
    );
    await until(
      'the canary is waiting for promotion',
      async () => (await parts.rollouts.get()).status === 'awaiting-promotion',
    );
    t.same(bodies(all), ['two', 'one', 'one']);
    t.match(a.received.findLast(({ offer }) => offer !== null)?.offer?.parts.at(-1)?.gate, {
      observeMs: 3000,
      minRequests: 5,
    });
    t.match(await parts.rollouts.get(), {
      message: /shoal rollout promote/,
      strategy: 'canary',
      batches: 3,
    });
    await t.rejects(ask(controller, { what: 'promote', revision: 1 }), {
      code: 'conflict',
      message: /is not the newest: revision 2 was applied by ann at/,
    });
    t.match(await ask(controller, { what: 'promote', revision: 2 }), {
      request: { what: 'promote', by: 'ann' },
    });
    await ended(controller, 2);
    t.match(await parts.rollouts.get(), { status: 'failed', undone: true });
    t.same(await statuses(controller), ['a undone', 'b failed', 'c untouched']);
    t.same(bodies(all), ['one', 'two', 'one'], 'b undid its change itself');
    t.equal(
      a.received.findLast(({ offer }) => offer !== null)?.offer?.parts.at(-1)?.gate?.observeMs,
      0,
      "the gate doesn't check an undo",
    );
    const [view] = parts.nodes.views();
    t.match(view, { desired: { revision: 1 }, running: { revision: 1 }, status: 'ok' });
    t.same(c.offers.length, 1);

    b.behavior = 'converge';
    await ask(controller, { what: 'retry' });
    await until('the canary has been retried', async () => (await parts.rollouts.get()).status !== 'running');
    await ended(controller, 2);
    t.match(await parts.rollouts.get(), { status: 'succeeded' }, 'it was promoted before');
    t.match(parts.nodes.view('b'), { status: 'ok', running: { revision: 2 } });
  },
);

t.test('an operator can pause and abort a rollout, but not one that has ended', async (t) => {
  const controller = await start(t, fixture(t));
  const { parts } = controller;
  const [a] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  await t.rejects(ask(controller, { what: 'abort' }), {
    code: 'failed_precondition',
    hint: 'To return to an earlier revision: shoal revision restore NUMBER',
  });
  a.behavior = 'hold';
  await apply(controller, specOf('two'));
  await until('a is converging', () => parts.nodes.view('a').state === 'converging');
  t.match(await ask(controller, { what: 'pause' }), { status: 'paused' });
  t.match(await ask(controller, { what: 'abort' }), { status: 'undoing' });
  a.behavior = 'converge';
  a.finish(a.report.convergingHash ?? '', 2);
  await ended(controller, 2);
  t.match(await parts.rollouts.get(), { status: 'aborted', undone: true, request: { what: 'abort' } });
  t.equal((await parts.revisions.get(2)).status, 'aborted');
  t.same(await statuses(controller), ['a undone', 'b untouched']);
  t.match(parts.nodes.view('a'), { running: { revision: 1 } });
});

t.test('a revision is restored with its original blueprint, even if that was removed', async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const { parts } = controller;
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const first = parts.nodes.view('a').running?.hash;
  const file = join(directory, 'blueprints', 'web', 'blueprint.yaml');
  await writeFile(file, blueprint.replace('/tmp/web.conf', '/tmp/elsewhere.conf'));
  await apply(controller, specOf('one'));
  await ended(controller, 2);
  t.not(parts.nodes.view('a').running?.hash, first, 'the blueprint is part of the content');
  await writeFile(file, blueprint.replace('name: web', 'name: other'));
  await t.rejects(apply(controller, specOf('one')), { code: 'invalid_input', message: /unknown blueprint/ });
  await t.rejects(parts.specChanges.restore({ revision: 9 }, admin), { code: 'not_found' });
  await t.rejects(parts.specChanges.restore({ revision: 1, basedOn: 1 }, admin), { code: 'conflict' });
  t.same(await parts.specChanges.restore({ revision: 2 }, admin), { revision: 2, changed: false }, 'it runs');
  t.same(await parts.specChanges.restore({ revision: 1, basedOn: 2 }, admin), { revision: 3, changed: true });
  await ended(controller, 3);
  t.match(parts.nodes.view('a'), { running: { hash: first, revision: 3 }, status: 'ok' });
  t.match(a.offers.at(-1)?.services[0]?.steps, [{ path: '/tmp/web.conf' }]);
  t.match(await parts.revisions.get(3), {
    reason: 'restores revision 1',
    basedOn: 2,
    spec: specOf('one'),
  });
});

t.test('a strategy can be chosen for one rollout, without changing the spec', async (t) => {
  const controller = await start(t, fixture(t));
  const { parts } = controller;
  await agents(t, controller, ['a', 'b']);
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const spec = specOf('two', rolloutOf('{strategy: canary}'));
  await parts.specChanges.apply({ spec, file: 'f', reason: '', strategy: 'all-at-once' }, admin);
  t.match(await parts.rollouts.get(), { strategy: 'all-at-once' });
  await ended(controller, 2);
  t.equal((await parts.revisions.get(2)).spec, spec);
  await parts.specChanges.restore({ revision: 1, strategy: 'batches' }, admin);
  t.match(await parts.rollouts.get(), { revision: 3, strategy: 'batches' });
});

t.test('a node that was offline is shown as succeeded once it has caught up', async (t) => {
  const controller = await start(t, fixture(t));
  const [, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  b.disconnect();
  await until('b is disconnected', () => !controller.parts.nodes.view('b').connected);
  await apply(controller, specOf('two'));
  await until('a has it', async () => (await statuses(controller))[0] === 'a succeeded');
  await b.connect();
  await ended(controller, 2);
  t.same(await statuses(controller), ['a succeeded', 'b succeeded']);
});

t.test('a node that joined after the rollout and failed can be retried', async (t) => {
  const controller = await start(t, fixture(t));
  const { driver, nodes, tokens } = controller.parts;
  await agents(t, controller, ['a']);
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const { token } = await tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
  const b = new FakeAgent(controller.addresses.grpc, await enroll(controller.addresses.grpc, token, 'b'));
  t.teardown(() => b.close());
  b.behavior = 'fail';
  await b.connect();
  await until('b has failed', () => nodes.view('b').status === 'failed');
  b.behavior = 'converge';
  t.same([await driver.retryNode('a'), await driver.retryNode('b')], [false, true]);
  t.not(nodes.view('b').status, 'failed');
  await until('b is up to date', () => nodes.view('b').status === 'ok');
  t.equal(await driver.retryNode('b'), false);
});

t.test('nodes leave a service with peers one at a time', async (t) => {
  const directory = fixture(t);
  await writeFile(join(directory, 'blueprints', 'web', 'blueprint.yaml'), `${blueprint}peers: {}\n`);
  const controller = await start(t, directory);
  const [a] = (await agents(t, controller, ['a', 'b', 'c'])) as [FakeAgent];
  const specOn = (nodes: string): string =>
    specOf('one', rolloutOf('{strategy: all-at-once}')).replace('nodes: all', `nodes: [${nodes}]`);
  await apply(controller, specOn('a, b, c'));
  await ended(controller, 1);
  a.behavior = 'hold';
  await apply(controller, specOn('c'));
  await until('a is converging', () => controller.parts.nodes.view('a').state === 'converging');
  t.same(await statuses(controller), ['a offered', 'b pending', 'c pending']);
});
