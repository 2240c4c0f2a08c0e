import { once } from 'node:events';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { admin, agents, apply, ended, fixture, specOf, start } from './controller.test.support.js';
import { enroll, FakeAgent } from './link/fake-agent.test.support.js';
import { DrainRequests } from './nodes/drain-requests.js';
import { updateJson } from './store/json.js';
import { keys } from './store/keys.js';
import { LmdbStore } from './store/lmdb-store.js';

const named = (body: string) => specOf(body).replace('nodes: all', 'nodes: [a, b] # a is the first');

/** Runs revision 1 on `a`, and on `b`, whose agent is from before renames. */
async function cluster(t: Test) {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  a.sendReport({ host: { naming: {} } });
  await apply(controller, named('one'));
  await ended(controller, 1);
  const rename = (from: string, to: string) => controller.parts.nodeNames.rename(from, to, admin);
  return { directory, controller, a, b, rename };
}

t.test('a rename that is not safe is refused, and changes nothing', async (t) => {
  const { controller, a, b, rename } = await cluster(t);
  await t.rejects(rename('a', 'Web_1'), { name: 'ShoalError', reason: 'node-name-invalid' });
  await t.rejects(rename('a', 'b'), { name: 'ShoalError', reason: 'node-name-taken' });
  await t.rejects(rename('a', 'controller'), { name: 'ShoalError', reason: 'node-name-reserved' });
  await t.rejects(rename('x', 'c'), { name: 'ShoalError', reason: 'node-unknown' });
  await t.rejects(rename('b', 'c'), { name: 'ShoalError', reason: 'node-agent-outdated' });
  a.behavior = 'fail';
  await apply(controller, named('two'));
  await ended(controller, 2);
  await t.rejects(rename('a', 'c'), {
    name: 'ShoalError',
    reason: 'node-rename-blocked',
    hint: /revision restore 1/,
  });
  b.disconnect();
  await until('b is offline', () => !controller.parts.nodes.view('b').connected);
  await t.rejects(rename('b', 'c'), { name: 'ShoalError', reason: 'node-not-connected' });
  await controller.parts.nodeChanges.remove('b', admin, { keepGossipKey: true });
  await t.rejects(rename('a', 'b'), { message: /still names a removed node/ });
  a.behavior = 'hold';
  await apply(controller, specOf('three'));
  await t.rejects(rename('a', 'c'), { name: 'ShoalError', reason: 'node-change-blocked' });
  t.match(controller.parts.nodes.views(), [{ name: 'a', connected: true }]);
});

t.test('a rename is complete if the controller stops before the agent has the name', async (t) => {
  const { directory, controller: first, a, rename } = await cluster(t);
  await first.parts.nodeChanges.drain('a', undefined, admin);
  const { desired } = first.parts.nodes.view('a');
  const renaming = rename('a', 'c');
  t.match(await a.ended(), { message: /renamed to "c"/ });
  t.same(first.parts.nodes.view('c').desired, desired, 'revision 1 still gives it its service');
  await t.rejects(rename('b', 'd'), { name: 'ShoalError', reason: 'node-change-blocked' });
  await first.stop();
  t.match(await renaming, { revision: 2, warnings: [/isn't back yet/] });

  const controller = await start(t, directory);
  const { nodes, revisions, specChanges, tokens, nodeChanges } = controller.parts;
  t.match(nodes.views(), [
    { name: 'b' },
    { name: 'c', drainAsked: ['*'], formerNames: ['a'], desired: { hash: desired?.hash } },
  ]);
  const edited = named('one').replace('[a,', '[c,');
  t.equal((await revisions.get()).spec, edited);
  await t.rejects(apply(controller, named('two')), { message: /node "a" was renamed to "c"/ });

  const { token } = await tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await enroll(controller.addresses.grpc, token, 'a');
  await apply(controller, specOf('two'));
  await specChanges.restore({ revision: 1 }, admin);
  t.equal((await revisions.get()).spec, edited, 'a restore means the same host, not the new "a"');

  const old = new FakeAgent(controller.addresses.grpc, a.identity);
  t.teardown(() => old.close());
  await t.rejects(old.connect(), /renamed to "c"/, 'the old certificate does not count for the new "a"');
  await nodeChanges.remove('c', admin, { keepGossipKey: true });
  t.match(await old.connect(), { removed: true });
});

t.test("a rename continues if the store can't be read right after the commit", async (t) => {
  const { controller, a, rename } = await cluster(t);
  const load = t.capture(DrainRequests.prototype, 'load', async () => {
    load.restore();
    throw new Error('the store is unavailable');
  });
  const renaming = rename('a', 'c');
  await a.ended();
  t.match(controller.parts.nodes.view('c'), { formerNames: ['a'] });
  t.equal(a.offers.length, 1, 'it got no manifest without its service');
  await Promise.all([controller.stop(), renaming]);
});

t.test("an open stream of a renamed node doesn't count for a new node with the old name", async (t) => {
  const { controller, a, rename } = await cluster(t);
  const logs = a.openLogs();
  const ship = (sequence: number) => {
    logs.write({ spoolId: 'one', records: [{ sequence, atMs: Date.now(), service: 'web', line: 'old' }] });
    return once(logs, 'data');
  };
  await ship(1);
  const renaming = rename('a', 'c');
  await a.ended();
  const { token } = await controller.parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await enroll(controller.addresses.grpc, token, 'a');
  await t.rejects(ship(2), /renamed to "c"/);
  await Promise.all([controller.stop(), renaming]);
});

t.test('a rename covers a certificate that is newer than a restored backup', async (t) => {
  const opened = t.capture(LmdbStore, 'open', LmdbStore.open);
  const { controller, a, rename } = await cluster(t);
  const store = await (opened()[0] as { returned: Promise<LmdbStore> }).returned;
  await updateJson<object>(store, keys.node('a'), (record) => ({ ...record, certificates: [] }));
  const renaming = rename('a', 'c');
  await a.ended();
  await t.rejects(a.connect(), /renamed to "c"/);
  await Promise.all([controller.stop(), renaming]);
});

t.test('names for /etc/hosts are sent while the spec asks for them, and never to old agents', async (t) => {
  const { controller, a, b } = await cluster(t);
  const sent = ({ received }: FakeAgent) => received.flatMap(({ hostNames }) => hostNames ?? []);
  await apply(controller, specOf('one', 'hostsFile: true\n'));
  const whole = await until('the list', () => sent(a)[0]);
  t.same(Object.keys(whole.addresses), ['a', 'b']);
  a.sendReport({ host: { naming: { hostsProblem: 'read-only' } } });
  await until('the notice', async () =>
    /etc.hosts .* on a: read-only/.test((await controller.parts.status.view()).warnings.join()),
  );
  await controller.parts.nodeChanges.remove('b', admin, { keepGossipKey: true });
  t.hasStrict(await until('the change', () => sent(a)[1]), { base: whole.digest, addresses: { b: '' } });
  await apply(controller, specOf('one'));
  t.equal((await until('the end', () => sent(a)[2])).digest, '');
  t.same(sent(b), []);
});
