import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterEvent, deltaBytes, type NodeView, type Plan } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, agents, apply, blueprint, ended, fixture, specOf, start } from './controller.test.support.js';
import { FakeAgent } from './serve/link/fake-agent.test.support.js';

const words = (nodes: readonly NodeView[]): string[] => nodes.map(({ name, status }) => `${name} ${status}`);

t.test('spec to nodes: enroll, apply, roll out one by one, report', async (t) => {
  const controller = await start(t, fixture(t));
  const { parts } = controller;
  const stop = new AbortController();
  t.teardown(() => stop.abort());
  const events: ClusterEvent[] = [];
  const listening = (async () => {
    for await (const event of parts.events.subscribe(stop.signal)) events.push(event);
  })();
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  t.same(words(parts.nodes.views()), ['a ok', 'b ok']);
  a.behavior = 'hold';
  t.same(await apply(controller, specOf('one')), { revision: 1, changed: true });
  await until('a is offered', () => a.offers.length === 1);
  await until('a is converging', () => parts.nodes.view('a').state === 'converging');
  t.equal(b.offers.length, 0, 'b waits');
  t.equal((await parts.revisions.get()).status, 'rolling-out');
  const hash = parts.nodes.view('a').desired?.hash ?? '';
  a.finish(hash, 1);
  await ended(controller, 1);
  t.equal(b.offers[0]?.services[0]?.params['body'], 'one');
  t.equal(b.offers[0]?.node, 'b');
  const view = parts.nodes.view('a');
  t.same(
    [view.desired, view.running, view.failed, view.status],
    [{ hash, revision: 1 }, { hash, revision: 1 }, null, 'ok'],
  );
  t.equal((await parts.revisions.get(1)).status, 'active');
  t.same((await parts.status.view()).revision, { running: 1, latest: 1 });
  const rollout = await parts.rollouts.get();
  t.same(
    rollout.nodes.map(({ node, status }) => `${node} ${status}`),
    ['a succeeded', 'b succeeded'],
  );
  t.same(
    rollout.events.map(({ node, kind }) => `${node} ${kind}`),
    ['a started', 'b started'],
  );
  t.same(
    await apply(controller, specOf('one')),
    { revision: 1, changed: false },
    'the same spec commits nothing',
  );
  stop.abort();
  await listening;
  const types = new Set(events.map(({ type }) => type));
  t.same([...types].sort(), ['gossip-keys', 'node', 'revision', 'rollout', 'step']);
});

t.test(
  'a failure stops the rollout and is reported completely, and only a new revision offers its content again',
  async (t) => {
    const controller = await start(t, fixture(t));
    const { parts } = controller;
    const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
    await apply(controller, specOf('good'));
    await ended(controller, 1);
    a.behavior = 'fail';
    await apply(controller, specOf('bad'));
    await ended(controller, 2);
    t.equal(b.offers.length, 1, "b wasn't changed");
    t.equal((await parts.revisions.get(2)).status, 'failed');
    t.equal((await parts.revisions.get(1)).status, 'active');
    const view = parts.nodes.view('a');
    t.equal(view.desired?.revision, 1, 'its target is the last good revision');
    t.equal(view.running?.hash, view.desired?.hash);
    t.match(view.failed, { revision: 2, failure: { step: 'conf', output: 'nginx: [emerg]' } });
    t.equal(view.status, 'failed');
    t.match((await parts.status.view()).warnings, [/failed on node a: nginx -t failed/, /revision 2 failed/]);
    const offers = a.offers.length;
    a.disconnect();
    await until('a is disconnected', () => !parts.nodes.view('a').connected);
    await a.connect();
    await until('a is connected', () => parts.nodes.view('a').connected);
    a.sendReport({});
    await b.shipLogs('s', [1]);
    t.equal(a.offers.length, offers, 'not offered again without a request');
    a.behavior = 'converge';
    t.same(
      await apply(controller, specOf('bad')),
      { revision: 3, changed: true },
      'the same content can be applied again',
    );
    await ended(controller, 3);
    t.equal((await parts.revisions.get(1)).status, 'superseded');
    t.equal(parts.nodes.view('b').running?.revision, 3);
  },
);

t.test('a restarted controller continues the rollout, and still has its data', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory);
  const [a, b] = (await agents(t, first, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await apply(first, specOf('one'));
  await ended(first, 1);
  a.behavior = 'hold';
  await apply(first, specOf('two'));
  await until('a is converging', () => first.parts.nodes.view('a').state === 'converging');
  await first.stop();
  await Promise.all([a.ended(), b.ended()]);
  const port = first.addresses.grpc;
  const second = await start(t, directory, { grpc: { listen: port } });
  const { parts } = second;
  const known = parts.nodes.view('a');
  t.same([known.connected, known.status, known.running?.revision], [false, 'unreachable', 1]);
  t.equal((await parts.rollouts.get()).status, 'running', 'it waits for disconnected nodes');
  const [again, bAgain] = [new FakeAgent(port, a.identity), new FakeAgent(port, b.identity)];
  for (const agent of [again, bAgain]) t.teardown(() => agent.close());
  again.report = { ...a.report, state: 'IDLE', convergingHash: '' };
  bAgain.report = b.report;
  await again.connect();
  await bAgain.connect();
  await ended(second, 2);
  t.equal(again.offers[0]?.revision, 2);
  t.equal(bAgain.offers.length, 1);
  t.equal((await parts.revisions.get(2)).status, 'active');
});

t.test('applying a spec during a rollout supersedes the rollout', async (t) => {
  const controller = await start(t, fixture(t));
  const { parts } = controller;
  const [a] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  a.behavior = 'hold';
  await apply(controller, specOf('stuck'));
  await until('a is converging', () => parts.nodes.view('a').state === 'converging');
  a.behavior = 'converge';
  await apply(controller, specOf('mended'));
  await ended(controller, 2);
  t.equal((await parts.rollouts.get(1)).status, 'superseded');
  t.equal((await parts.revisions.get(1)).status, 'superseded');
  t.same(words(parts.nodes.views()), ['a ok', 'b ok']);
});

t.test('refuses specs that are outdated, invalid or for another cluster', async (t) => {
  const controller = await start(t, fixture(t));
  await agents(t, controller, ['a']);
  await apply(controller, specOf('one'), 0);
  await apply(controller, specOf('two'), 1);
  await t.rejects(apply(controller, specOf('three'), 1), {
    code: 'conflict',
    message: /Based on revision 1, but there are newer ones: 2 by ann at \d{4}-/,
    hint: /shoal revision diff 1 2/,
  });
  await t.rejects(apply(controller, specOf('x', '    perNode: {b: {body: y}}\n')), {
    code: 'invalid_input',
    message: /cluster\.yaml:7:15: unknown node "b"/,
  });
  await t.rejects(apply(controller, specOf('one').replace('shoal', 'other')), {
    code: 'invalid_input',
    message: 'cluster.yaml:1:10: cluster: this is cluster "shoal", but the spec is for "other"',
  });
  await t.rejects(apply(controller, 'cluster: shoal\nservices: {web: {blueprnt: web, nodes: all}}\n'), {
    message: /did you mean "blueprint"/,
  });
  const entries = (await controller.parts.revisions.list(10)).map(({ number, basedOn, author }) => [
    number,
    basedOn,
    author,
  ]);
  t.same(entries, [
    [2, 1, 'ann'],
    [1, 0, 'ann'],
  ]);
  const diff = await controller.parts.revisions.diff();
  t.match(diff.changes, [{ kind: 'changed', path: 'services.web.params.body', before: 'one', after: 'two' }]);
  t.match(
    diff.text,
    /^--- revision 1\n\+\+\+ revision 2\n@@ .*\n[\s\S]*\n- {4}params: \{body: one\}\n\+ {4}params: \{body: two\}\n$/,
  );
});

t.test('a plan shows what would change, with a dry run on the nodes on request', async (t) => {
  const controller = await start(t, fixture(t));
  const { planner } = controller.parts;
  const [a] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent];
  const first = await planner.plan({ spec: specOf('one'), file: 'c.yaml', onNodes: false }, admin);
  t.match(first, {
    basedOn: 0,
    nodes: [
      { node: 'a', action: 'new', services: ['web'] },
      { node: 'b', action: 'new' },
    ],
  });
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  a.disconnect();
  await until('a is disconnected', () => !controller.parts.nodes.view('a').connected);
  await controller.parts.nodeChanges.drain('b', 'web', admin);
  const plan = await planner.plan({ spec: specOf('two'), file: 'c.yaml', onNodes: true }, admin);
  t.match(plan.nodes, [
    { node: 'a', action: 'change', services: ['web'], note: 'not connected', differences: [] },
    { node: 'b', action: 'change', note: '', differences: [{ step: 'conf', difference: '+new' }] },
  ]);
  t.match(plan.warnings, ['drained by an operator: b (web); it is changed like any other node']);
  t.equal(plan.basedOn, 1);
  const same = await planner.plan({ spec: specOf('one'), file: 'c.yaml', onNodes: true }, admin);
  t.match(same, { changes: [], text: '', warnings: [], nodes: [{ action: 'same' }, { action: 'same' }] });
  t.match(
    await planner.plan({ spec: 'cluster: shoal\nservices: {}\n', file: 'c.yaml', onNodes: false }, admin),
    {
      nodes: [{ action: 'remove', services: ['web'] }, {}],
    },
  );
  t.equal((await controller.parts.revisions.list(5)).length, 1, 'nothing was committed');
});

t.test('revisions that only differ in the value of a secret show its name, but not the value', async (t) => {
  const controller = await start(t, fixture(t));
  const { secrets, revisions } = controller.parts;
  const spec = specOf('{secret: key}');
  const { version: before } = await secrets.set('key', 'first-value', admin);
  await apply(controller, spec);
  const { version: after } = await secrets.set('key', 'second-value', admin);
  await apply(controller, spec);
  const diff = await revisions.diff();
  t.same(diff, {
    ...{ from: 1, to: 2, changes: [], text: '' },
    secrets: [{ name: 'key', services: ['web'], before, after }],
  });
  t.same((await revisions.diff(2, 2)).secrets, []);
  t.same((await revisions.diff(0, 1)).secrets, [], 'an added secret is visible in the text');
});

t.test(
  'a plan shows the outcome of the newest revision, and which nodes refused the same content',
  async (t) => {
    const controller = await start(t, fixture(t));
    const { planner } = controller.parts;
    const [, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
    const plan = (body: string): Promise<Plan> =>
      planner.plan({ spec: specOf(body), file: 'c.yaml', onNodes: false }, admin);
    t.equal((await plan('one')).against, 'no revision yet');
    await apply(controller, specOf('one'));
    await ended(controller, 1);
    t.match(await plan('two'), { against: 'revision 1', nodes: [{ refused: '' }, { refused: '' }] });
    b.behavior = 'fail';
    await apply(controller, specOf('two'));
    await ended(controller, 2);
    t.match(await plan('two'), {
      against: 'revision 2 (failed, undone; nodes run 1)',
      nodes: [
        { node: 'a', refused: '' },
        { node: 'b', refused: /^web\/conf: ./ },
      ],
    });
    t.match((await plan('three')).nodes, [{ refused: '' }, { refused: '' }], 'other content');
  },
);

t.test(
  'a node that enrolls later gets the active revision immediately, with its original blueprints',
  async (t) => {
    const directory = fixture(t);
    const first = await start(t, directory);
    await apply(first, specOf('one'));
    await ended(first, 1);
    await first.stop();
    const file = join(directory, 'blueprints', 'web', 'blueprint.yaml');
    await writeFile(file, blueprint.replace('/tmp/web.conf', '/tmp/changed.conf'));
    const controller = await start(t, directory);
    const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
    await until('a runs it', () => controller.parts.nodes.view('a').running?.revision === 1);
    t.same(
      a.offers.map((manifest) => manifest.services[0]?.steps[0]),
      [{ id: 'conf', type: 'file', path: '/tmp/web.conf', content: '{{ params.body }}' }],
    );
    t.same(
      await apply(controller, specOf('one')),
      { revision: 2, changed: true },
      'the same spec with a changed blueprint',
    );
    await ended(controller, 2);
    t.match(a.offers.at(-1)?.services[0]?.steps[0], { path: '/tmp/changed.conf' });
  },
);

t.test('step events of unknown revisions are dropped', async (t) => {
  const controller = await start(t, fixture(t));
  const { parts } = controller;
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  const seen: unknown[] = [];
  const watching = new AbortController();
  const events = parts.events.subscribe(watching.signal);
  const event = { hash: 'h', service: 'web', step: 'conf', kind: 'output', text: 'x', atMs: 1 };
  for (const revision of [-1, 0, 1, 10_000]) a.send({ stepEvents: [{ ...event, revision }] });
  a.sendReport({ state: 'IDLE' });
  for await (const event of events) {
    seen.push(event.type);
    if (event.type === 'node' && event.node.state === 'idle') break;
  }
  watching.abort();
  t.notOk(seen.includes('step'));
});

t.test('logs are acknowledged once they are stored, and stored only once', async (t) => {
  const controller = await start(t, fixture(t));
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  t.match(await a.shipLogs('s1', [1, 2, 3]), { spoolId: 's1', sequence: 3 });
  t.match(await a.shipLogs('s1', [2, 3, 4]), { sequence: 4 });
  const { lines } = await controller.parts.logs.search({ node: 'a' });
  t.same(
    lines.map(({ line }) => line),
    ['line 1', 'line 2', 'line 3', 'line 4'],
  );
});

t.test("nodes return their view of the gossip, and the controller's own view includes itself", async (t) => {
  const controller = await start(t, fixture(t));
  await agents(t, controller, ['a']);
  t.match(await controller.parts.nodes.ask('a').members(), [{ name: 'm', address: '127.20.0.9:1' }]);
  t.match(await controller.parts.membership.members(), [
    { name: 'controller', state: 'alive', tags: { role: 'controller' } },
  ]);
  t.throws(() => controller.parts.nodes.ask('b'), { code: 'not_found' });
});

t.test('a gap in the sequence makes the controller ask for a full report', async (t) => {
  const controller = await start(t, fixture(t));
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  const { parts } = controller;
  const web = {
    service: 'web',
    process: 'running',
    health: 'healthy',
    detail: '',
    startedAtMs: 5,
    restarts: 0,
  };
  a.report = { ...a.report, services: [web] };
  a.send({ report: { full: false, services: [{ ...web, health: 'unhealthy' }] } }, 7);
  await until('the full report', () => parts.nodes.view('a').services[0]?.health === 'healthy');
  t.ok(a.received.some(({ reportFullState }) => reportFullState));
  a.send({ report: { full: false, services: [{ ...web, health: 'unhealthy' }] } });
  await until('the partial report', () => parts.nodes.view('a').status === 'unhealthy');
});

t.test('a node gets a delta, or the complete manifest if it asks for it', async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  b.refusesDeltas = true;
  const ways = (agent: FakeAgent): string[] =>
    agent.received.flatMap(({ offer }) => (offer === null ? [] : [offer.delta === null ? 'whole' : 'delta']));
  const bodies = (agent: FakeAgent): unknown[] =>
    agent.offers.map(({ services }) => services[0]?.params['body']);
  // Long enough for a delta to be smaller.
  const page = (word: string): string => specOf(JSON.stringify(`${'x'.repeat(2000)} ${word}`));
  for (const [index, word] of ['one', 'two', 'three'].entries()) {
    await apply(controller, page(word));
    await ended(controller, index + 1);
  }
  t.same(ways(a), ['whole', 'delta', 'delta']);
  t.same(
    ways(b),
    ['whole', 'delta', 'whole', 'whole'],
    'after a refusal, complete manifests until it reconnects',
  );
  t.same(
    bodies(a),
    ['one', 'two', 'three'].map((word) => `${'x'.repeat(2000)} ${word}`),
  );
  t.same(bodies(b), bodies(a));
  const deltas = a.received.flatMap(({ offer }) => offer?.delta ?? []);
  t.ok(deltas.every(({ size, parts }) => size > 2000 && deltaBytes(parts) < 400));
  await controller.stop();
  const again = await start(t, directory, { grpc: { listen: controller.addresses.grpc } });
  await a.connect();
  await until('a is connected', () => again.parts.nodes.view('a').connected);
  await apply(again, page('four'));
  await until('a runs it', () => a.offers.length === 4);
  t.equal(ways(a).at(-1), 'delta', 'also based on a manifest from before the restart');
});
