import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, apply, awaitsPromotion } from '../controller.test.support.js';
import { storeRename } from '../upkeep/names/store-rename.js';
import { countedCluster, specWith } from './counts.test.support.js';

const four = { a: 'default', b: 'default', c: 'default', d: 'default' };
const file = 'cluster.yaml';

t.test('a plan says where and why, and the rollout follows it', async (t) => {
  const { controller, running, settled } = await countedCluster(t, four);
  const { planner, specChanges, revisions, services } = controller.parts;
  const spec = specWith({ lb: 'nodes: [a]', cron: 'nodes: [b], params: { port: 1 }', api: 'count: 2' });
  const plan = await planner.plan({ spec, file, onNodes: false }, admin);
  const changes = [
    { node: 'c', action: 'start', reason: 'it runs the fewest services' },
    { node: 'd', action: 'start', reason: 'it runs the fewest services' },
  ];
  t.strictSame(plan.placement, [{ service: 'api', count: 2, nodes: ['c', 'd'], changes }]);
  t.match(await apply(controller, spec), { revision: 1, placement: plan.placement });
  await settled(1);
  t.same(running('api'), ['c', 'd']);
  t.match(await services.get('api'), { count: 2, nodes: [{ node: 'c' }, { node: 'd' }] });
  t.match(await apply(controller, spec), { revision: 1, changed: false });

  await specChanges.scale({ name: 'api', count: 3 }, admin);
  await settled(2);
  t.same(running('api'), ['b', 'c', 'd']);
  t.match(await revisions.get(2), { spec: spec.replace('count: 2', 'count: 3'), reason: 'scales api to 3' });
  t.match((await revisions.diff()).changes, [
    { path: 'services.api.count' },
    { path: 'instances of api', before: ['c', 'd'], after: ['b', 'c', 'd'] },
  ]);
  t.match((await planner.plan({ spec, file, onNodes: false }, admin)).losses, [
    { text: /removes the service api from b/ },
  ]);
  await specChanges.restore({ revision: 1 }, admin);
  await settled(3);
  t.same(running('api'), ['c', 'd']);
  await specChanges.scale({ name: 'api', count: 0 }, admin);
  await settled(4);
  t.same(running('api'), []);
});

t.test('wrong counts are refused with their cause', async (t) => {
  const { controller, settled } = await countedCluster(t, four);
  const { specChanges, nodeChanges } = controller.parts;
  await t.rejects(specChanges.scale({ name: 'api', count: 1 }, admin), { code: 'not_found' });
  await nodeChanges.drain('d', undefined, admin);
  const crowded = specWith({
    lb: 'nodes: [a]',
    cache: 'nodes: [b], params: { port: 1 }, placement: { memory: 3GiB }',
    api: 'count: 2, placement: { memory: 2GiB }',
  });
  await t.rejects(apply(controller, crowded), {
    reason: 'spec-no-place',
    message:
      'cluster.yaml:5:33: services.api.count: only 1 of 2 instances have a node. a: service lb uses port 8080; b: less than 2.0 GiB of unreserved memory; d: drained',
  });
  await nodeChanges.undrain('d');
  const mistakes = {
    'count: 5': /only 4 of 5 instances have a node. A node runs at most one/,
    'count: -1': /count/,
    'count: "three"': /count/,
    'params: {}': /missing.*nodes/,
    'blueprint: db, count: 1': /needs a list of nodes instead of a count/,
    'nodes: all, placement: { spread: site }': /"spread" only applies to a service with a count/,
    'count: 1, placement: { memory: 512 }': /a size such as 512MiB/,
    'count: 1, placement: { moveAfter: soon }': /or never/,
    'count: 1, nodes: { site: mars }': /unknown location "mars"/,
  };
  for (const [keys, message] of Object.entries(mistakes))
    await t.rejects(apply(controller, specWith({ api: keys })), { code: 'invalid_input', message }, keys);

  const shared = 'cluster: shoal\nservices:\n  one: &app { blueprint: app, count: 1 }\n  two: *app\n';
  await apply(controller, `${shared}  lb: { blueprint: app, nodes: [a] }\n`);
  await settled(1);
  await t.rejects(specChanges.scale({ name: 'lb', count: 2 }, admin), { message: /has no count/ });
  await t.rejects(specChanges.scale({ name: 'oen', count: 2 }, admin), { message: /did you mean "one"/ });
  await t.rejects(specChanges.scale({ name: 'one', count: 0 }, admin), { message: /YAML anchors prevent/ });
});

t.test('a list of nodes becomes a count without a move, and a move starts before it stops', async (t) => {
  const { controller, running, settled } = await countedCluster(t, four);
  const { planner, specChanges } = controller.parts;
  await apply(controller, specWith({ api: 'nodes: [a]' }));
  await settled(1);
  const counted = await planner.plan({ spec: specWith({ api: 'count: 1' }), file, onNodes: false }, admin);
  t.match(counted, { placement: [{ nodes: ['a'] }], rollout: { batches: { length: 0 } } });

  const grown = await planner.plan(
    {
      spec: specWith({ api: 'count: 2, params: { port: 81 }' }),
      file,
      onNodes: false,
    },
    admin,
  );
  t.same(grown.rollout.batches, [['b'], ['a']], 'a new instance serves before the old one restarts');

  const spec = specWith({ api: 'count: 1, nodes: [d]' });
  const plan = await planner.plan({ spec, file, onNodes: false }, admin);
  t.same(plan.rollout.batches, [['d'], ['a']]);
  t.equal(plan.losses, undefined, 'a move needs no confirmation');
  await specChanges.apply({ spec, file, reason: '' }, admin);
  await settled(2);
  t.same(running('api'), ['d']);
});

t.test('the instances of a lost node move, whatever the rollout settings are', async (t) => {
  const { controller, agent, running, settled } = await countedCluster(t, four);
  const { revisions, specChanges, status } = controller.parts;
  const quick = 'count: 1, placement: { moveAfter: 100ms }';
  const services = { api: quick, stays: 'count: 1, params: { port: 1 }, placement: { moveAfter: never }' };
  const spec = specWith(services, 'rollout: { strategy: canary, maxUnavailable: 1 }\n');
  await specChanges.apply({ spec, file, reason: '', strategy: 'one-by-one' }, admin);
  await settled(1);
  t.same([running('api'), running('stays')], [['a'], ['b']]);
  agent('b').disconnect();
  agent('a').disconnect();
  await until('the replacement', () => running('api').includes('c'));
  t.match(await revisions.get(2), {
    author: 'controller',
    spec,
    reason: 'moves api from a (down for more than 100ms) to c',
  });
  t.same(running('stays'), ['b']);
  await agent('a').connect();
  await agent('b').connect();
  t.equal(await settled(2), 'succeeded');
  t.same(running('api'), ['c'], 'the node that returns gives up its instance');
  t.match(await apply(controller, spec), { revision: 2, changed: false });
  t.notMatch((await status.view()).warnings.join(), /instances/);
});

t.test('a missing instance is reported, blocks no other change, and starts when a node joins', async (t) => {
  const cluster = await countedCluster(t, { a: 'default', b: 'default' });
  const { controller, running, settled } = cluster;
  const { nodeChanges, status } = controller.parts;
  await apply(controller, specWith({ api: 'count: 2' }));
  await settled(1);
  await nodeChanges.remove('b', admin, { keepGossipKey: true });
  const notice = async () => (await status.view()).notices.find(({ code }) => code === 'instances-missing');
  t.match(await until('the notice', notice), { text: /^api: only 1 of 2 instances have a node/ });
  const other = await apply(controller, specWith({ api: 'count: 2, params: { port: 81 }' }));
  t.match(other, { revision: 2, warnings: [/^services.api: only 1 of 2/] });
  await settled(2);
  await cluster.join('c');
  await settled(3);
  t.ok(running('api').includes('c'));
});

t.test(
  'a move keeps the running spec after a failed one, and avoids a node on which it failed',
  async (t) => {
    const { controller, agent, running, settled } = await countedCluster(t, four);
    const { nodeChanges, revisions, specChanges } = controller.parts;
    const spec = specWith({ api: 'count: 1' });
    await apply(controller, spec);
    await settled(1);
    agent('a').behavior = 'fail';
    await apply(controller, specWith({ api: 'count: 1, params: { port: 81 }' }));
    t.equal(await settled(2), 'failed');
    agent('b').behavior = 'fail';
    await nodeChanges.remove('a', admin, { keepGossipKey: true });
    t.equal(await settled(3), 'failed');
    await until('the next attempt', () => running('api').includes('c'), { timeoutMs: 60_000 });
    t.equal(await settled(4), 'succeeded');
    t.match(await revisions.get(4), { spec, reason: 'starts api on c' });

    agent('c').behavior = 'fail';
    await apply(controller, specWith({ api: 'count: 1, params: { port: 82 }' }));
    await settled(5);
    t.match(await specChanges.scale({ name: 'api', count: 2 }, admin), { warnings: [/based on revision 4/] });
    t.equal((await revisions.get(6)).spec, spec.replace('count: 1', 'count: 2'));
  },
);

t.test('instances spread over sites, also over one that joins later', async (t) => {
  const cluster = await countedCluster(t, { a: 'berlin', b: 'berlin' });
  const { controller, running, settled } = cluster;
  await apply(controller, specWith({ api: 'count: 2, placement: { spread: site, moveAfter: 100ms }' }));
  await settled(1);
  await cluster.join('c', 'paris');
  await settled(2);
  t.same(running('api'), ['a', 'c']);
  t.match((await controller.parts.rollouts.get(2)).nodes, [
    { node: 'c', batch: 1 },
    { node: 'b', batch: 2 },
  ]);
});

t.test('a count belongs to every site that it may move to', async (t) => {
  const { controller, running, settled } = await countedCluster(t, { a: 'berlin', b: 'berlin', c: 'paris' });
  const { specChanges } = controller.parts;
  const bea = { ...admin, name: 'bea', role: 'operator' as const, scope: { sites: ['berlin'] } };
  const theirs = { api: 'count: 1' };
  await apply(controller, specWith(theirs));
  await settled(1);
  const write = (own: string) =>
    specChanges.apply({ spec: specWith({ ...theirs, own }), file, reason: '' }, bea);
  await t.rejects(specChanges.scale({ name: 'api', count: 2 }, bea), { code: 'permission_denied' });
  await t.rejects(write('count: 1'), { code: 'permission_denied' });
  await t.rejects(
    write('nodes: [a]'),
    { message: /both listen on port 8080/ },
    "it can't push others' instances away",
  );
  await write('count: 1, nodes: { site: berlin }');
  await settled(2);
  t.same([running('api'), running('own')], [['a'], ['b']]);
});

t.test("a shortage doesn't excuse a change that stops more instances", async (t) => {
  const { controller, settled } = await countedCluster(t, { a: 'default', b: 'default', c: 'default' });
  await apply(controller, specWith({ api: 'count: 3' }));
  await settled(1);
  await controller.parts.nodeChanges.remove('c', admin, { keepGossipKey: true });
  await t.rejects(apply(controller, specWith({ api: 'count: 2, nodes: [a]' })), { message: /only 1 of 2/ });
});

t.test('a service that takes the port of another one moves itself', async (t) => {
  const { controller, settled } = await countedCluster(t, { a: 'default', b: 'default' });
  const both = (port: number) =>
    specWith({ one: `count: 1, params: { port: ${port} }`, two: 'count: 1, nodes: [a]' });
  await apply(controller, specWith({ one: 'count: 1, params: { port: 1 }' }));
  await settled(1);
  await apply(controller, both(1));
  await settled(2);
  t.match(await apply(controller, both(8080)), { placement: [{ service: 'one', nodes: ['b'] }] });
});

t.test('a rename reaches the nodes to choose from, also those without an instance', async (t) => {
  const { controller, settled } = await countedCluster(t, { a: 'default', b: 'default' });
  const { revisions } = controller.parts;
  await apply(controller, specWith({ api: 'count: 1, nodes: [a, b]' }));
  await settled(1);
  await storeRename(controller.parts as never, { from: 'b', to: 'z' }, admin);
  t.match(await revisions.get(2), { spec: /nodes: \[a, z\]/ });
});

t.test("a lost instance moves beside another service's canary, and leaves that as it is", async (t) => {
  const { controller, agent, running, settled } = await countedCluster(t, four);
  const { rollouts, driver, conditions } = controller.parts;
  const quick = 'placement: { moveAfter: 100ms }';
  const services = (port: number) => ({
    api: `count: 1, nodes: [b, d], ${quick}`,
    shop: `count: 3, nodes: all, params: { port: ${port} }, ${quick}`,
  });
  await apply(controller, specWith({ shop: services(1).shop }));
  await settled(1);
  await apply(controller, specWith({ ...services(1), api: `count: 1, nodes: [b], ${quick}` }));
  await settled(2);
  await apply(controller, specWith(services(1)));
  await settled(3);
  await apply(controller, specWith(services(2), 'rollout: { strategy: canary }\n'));
  await awaitsPromotion(controller, 4);
  agent('b').disconnect();
  await until('the replacement', () => running('api').includes('d'));
  t.same([rollouts.find(4)?.status, rollouts.find(5)?.services], ['awaiting-promotion', ['api']]);
  const waits = (why: RegExp) =>
    until(`${why}`, async () => (await conditions()).some(({ text }) => why.test(text)));
  await waits(/^shop: instances can't move until the rollout of revision 4 ends/);
  await driver.request({ what: 'abort', keep: true, revision: 4 }, admin);
  await waits(/^shop: .* The last change of shop didn't succeed/);
  t.same(running('shop'), ['a', 'b', 'c']);
});
