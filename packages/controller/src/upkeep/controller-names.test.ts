import { once } from 'node:events';
import { version } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { updateJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { LmdbStore } from '../base/store/lmdb-store.js';
import type { RunningController } from '../controller.js';
import {
  admin,
  agents,
  apply,
  ended,
  fixture,
  reconnectAs,
  specOf,
  start,
} from '../controller.test.support.js';
import { DrainRequests } from '../fleet/nodes/drain-requests.js';
import { enroll, FakeAgent, renew } from '../serve/link/fake-agent.test.support.js';

t.setTimeout(120_000);

const named = (body: string) => specOf(body).replace('nodes: all', 'nodes: [a, b] # a is the first');

/** Runs revision 1 on `a`, and on `b`, whose agent is from before renames. */
async function cluster(t: Test, spec = named('one')) {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  a.sendReport({ host: { naming: {} } });
  await apply(controller, spec);
  await ended(controller, 1);
  const rename = (from: string, to: string) => controller.parts.nodeNames.rename(from, to, admin);
  return { directory, controller, a, b, rename };
}

/** Like `cluster`, but the store doesn't have the certificate that `a` uses. */
async function restoredCluster(t: Test) {
  const opened = t.capture(LmdbStore, 'open', LmdbStore.open);
  const made = await cluster(t);
  const store = await (opened()[0] as { returned: Promise<LmdbStore> }).returned;
  await updateJson<object>(store, keys.node('a'), (record) => ({ ...record, certificates: [] }));
  return made;
}

async function join({ parts, addresses }: RunningController, name: string) {
  const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await enroll(addresses.grpc, token, name);
}

/** Connects the agents to a restarted controller, under their present names. */
async function reconnect(t: Test, { addresses }: RunningController, before: readonly FakeAgent[]) {
  for (const { identity, report } of before) {
    const agent = new FakeAgent(addresses.grpc, await renew(addresses.grpc, identity));
    t.teardown(() => agent.close());
    agent.report = report;
    await agent.connect();
  }
}

t.test('a rename that is not safe is refused, and changes nothing', async (t) => {
  const { controller, a, b, rename } = await cluster(t);
  await t.rejects(rename('a', 'Web_1'), { name: 'ShoalError', reason: 'node-name-invalid' });
  await t.rejects(rename('a', 'b'), { name: 'ShoalError', reason: 'node-name-taken' });
  await t.rejects(rename('a', 'controller'), { name: 'ShoalError', reason: 'node-name-reserved' });
  await t.rejects(rename('x', 'c'), { name: 'ShoalError', reason: 'node-unknown' });
  await reconnectAs(controller, b, '0.0.1');
  await t.rejects(rename('b', 'c'), { name: 'ShoalError', reason: 'node-agent-outdated' });
  await reconnectAs(controller, b, version);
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
  const { directory, controller: first, a, b, rename } = await cluster(t);
  await first.parts.nodeChanges.drain('a', undefined, admin);
  const { desired } = first.parts.nodes.view('a');
  const renaming = rename('a', 'c');
  t.match(await a.ended(), { message: /renamed to "c"/ });
  t.same(first.parts.nodes.view('c').desired, desired, 'revision 1 still gives it its service');
  await t.rejects(rename('b', 'd'), { name: 'ShoalError', reason: 'node-change-blocked' });
  await first.stop();
  t.match(await renaming, { revision: 2, warnings: [/isn't back yet/] });

  const controller = await start(t, directory);
  const { nodes, revisions, specChanges, nodeChanges } = controller.parts;
  t.match(nodes.views(), [
    { name: 'b' },
    { name: 'c', drainAsked: ['*'], formerNames: ['a'], desired: { hash: desired?.hash } },
  ]);
  const edited = named('one').replace('[a,', '[c,');
  t.equal((await revisions.get()).spec, edited);
  await t.rejects(apply(controller, named('two')), { message: /node "a" was renamed to "c"/ });

  await reconnect(t, controller, [a, b]);
  await ended(controller, 2);
  await join(controller, 'a');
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
  const { controller, a, rename } = await cluster(t, specOf('one'));
  const logs = a.openLogs();
  const ship = (sequence: number) => {
    logs.write({ spoolId: 'one', records: [{ sequence, atMs: Date.now(), service: 'web', line: 'old' }] });
    return once(logs, 'data');
  };
  await ship(1);
  const renaming = rename('a', 'c');
  await a.ended();
  await join(controller, 'a');
  await t.rejects(ship(2), /renamed to "c"/);
  await Promise.all([controller.stop(), renaming]);
});

t.test('a rename covers a certificate that is newer than a restored backup', async (t) => {
  const { controller, a, rename } = await restoredCluster(t);
  const renaming = rename('a', 'c');
  await a.ended();
  await t.rejects(a.connect(), /renamed to "c"/);
  await Promise.all([controller.stop(), renaming]);
});

t.test('the old name is not free until a revision without it has succeeded', async (t) => {
  const { directory, controller: first, a, b, rename } = await cluster(t);
  const renaming = rename('a', 'c');
  await a.ended();
  await Promise.all([first.stop(), renaming]);
  const controller = await start(t, directory);
  const refusal = { message: /Revision 1 still uses the name "a" for node "c"/ };
  await t.rejects(join(controller, 'a'), refusal);
  await controller.parts.driver.request({ what: 'abort' }, admin);
  await reconnect(t, controller, [a, b]);
  await ended(controller, 2);
  await t.rejects(join(controller, 'a'), refusal);
  await controller.parts.specChanges.restore({ revision: 2 }, admin);
  await ended(controller, 3);
  await t.resolves(join(controller, 'a'));
});

t.test('a removal revokes a certificate that is newer than a restored backup', async (t) => {
  const { controller, a } = await restoredCluster(t);
  await controller.parts.nodeChanges.remove('a', admin, { keepGossipKey: true });
  await a.ended();
  await join(controller, 'a');
  t.match(await a.connect(), { removed: true });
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
