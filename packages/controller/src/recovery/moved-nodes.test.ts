import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { countedCluster, specWith } from '../changes/counts.test.support.js';
import { admin, apply } from '../controller.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';

const keyed = `name: keyed
version: 1.0.0
description: a service with a secret
parameters:
  key: { type: string, description: a secret }
steps: [{ id: conf, type: file, path: /tmp/keyed.conf, mode: "0600", content: "{{ params.key }}" }]
process: { command: [/bin/true] }
`;
const cluster = await countedCluster(t, { b1: 'berlin', b2: 'berlin', b3: 'berlin', p1: 'paris' }, { keyed });
const { controller } = cluster;
const call = callerOf(controller);
const view = (name: string) => controller.parts.nodes.view(name);
await call(admin, 'secret.set', { name: 'paris-key', value: 'only for paris' });
const db = 'blueprint: keyed, nodes: { site: paris }, params: { key: { secret: paris-key } }';
await apply(controller, specWith({ web: 'nodes: all', db }));
await cluster.settled(1);

async function reconnect(t: Test, name: string, site: string): Promise<FakeAgent> {
  cluster.agent(name).close();
  const agent = new FakeAgent(controller.addresses.grpc, cluster.agent(name).identity);
  t.teardown(() => agent.close());
  await agent.connect(site);
  return agent;
}
const secretsAt = ({ received }: FakeAgent) =>
  received.flatMap(({ offer }) => offer?.secrets ?? []).map(({ name }) => name);
const records = async (name: string) =>
  (await call(admin, 'audit.list', { operation: 'node.move' })).entries
    .filter(({ input }) => (input as { name?: string }).name === name)
    .map(({ input, result }) => ({ ...(input as object), result }));
const notices = async () =>
  (await call(admin, 'status.get', {})).notices.filter(({ code }) => code === 'node-move-pending');

t.test("a node gets another site's secrets only after an administrator's approval", async (t) => {
  const agent = await reconnect(t, 'b1', 'paris');
  await until('the attempt is recorded', async () => (await records('b1')).length > 0);
  await until('it has a manifest', () => agent.offers.length > 0);
  t.match(view('b1'), { site: 'berlin', pendingSite: 'paris' });
  t.same(secretsAt(agent), []);
  const [refusal] = (await call(admin, 'audit.list', { operation: 'node.move' })).entries;
  t.match(refusal?.outcome, 'would get secret paris-key');
  t.match(await notices(), [{ actions: [{ command: 'shoal node approve-move b1 paris' }] }]);
  const move = { name: 'b1', site: 'paris' };
  await t.rejects(call({ ...admin, role: 'operator' }, 'node.approve-move', move), {
    code: 'permission_denied',
  });
  await t.rejects(call(admin, 'node.approve-move', { ...move, site: 'rome' }), {
    name: 'ShoalError',
    reason: 'node-move-not-pending',
  });

  t.match(await call(admin, 'node.approve-move', move), { site: 'paris' });
  await until('it gets the secret', () => secretsAt(agent).includes('paris-key'), 60_000);
  t.same(await notices(), []);
  t.same(await records('b1'), [
    { name: 'b1', from: 'berlin', to: 'paris', approvedBy: 'ann', result: 'ok' },
    { name: 'b1', from: 'berlin', to: 'paris', result: 'refused' },
  ]);
});

t.test('a node that reports its own site again no longer waits', async (t) => {
  const first = await reconnect(t, 'b2', 'paris');
  await until('it waits', () => view('b2').pendingSite !== undefined);
  first.close();
  await reconnect(t, 'b2', 'berlin');
  await until('it no longer waits', () => view('b2').pendingSite === undefined);
  await t.rejects(call(admin, 'node.approve-move', { name: 'b2', site: 'paris' }), {
    name: 'ShoalError',
    reason: 'node-move-not-pending',
  });
});

t.test('a move can be approved while the node is offline', async (t) => {
  const first = await reconnect(t, 'b3', 'paris');
  await until('it waits', () => view('b3').pendingSite !== undefined);
  first.close();
  await until('it is offline', () => !view('b3').connected);
  await call(admin, 'node.approve-move', { name: 'b3', site: 'paris' });
  const agent = await reconnect(t, 'b3', 'paris');
  await until('it gets the secret', () => secretsAt(agent).includes('paris-key'), 60_000);
  t.equal(view('b3').pendingSite, undefined);
});

t.test('a move without new secrets needs no approval, and is recorded', async (t) => {
  await reconnect(t, 'p1', 'rome');
  await until('it has moved', () => view('p1').site === 'rome');
  t.same(await records('p1'), [{ name: 'p1', from: 'paris', to: 'rome', result: 'ok' }]);
});

t.test('a join token with a site admits only nodes of that site', async (t) => {
  const { token, site } = await call(admin, 'token.create', { site: 'berlin' });
  t.equal(site, 'berlin');
  const join = (at: string) => enroll(controller.addresses.grpc, token, 'new', at);
  for (const other of ['paris', ''])
    await t.rejects(join(other), { name: 'ShoalError', reason: 'join-token-other-site' });
  await join('berlin');
  t.equal(view('new').site, 'berlin', "refusals don't use the token up");
  await t.rejects(call(admin, 'token.create', { site: 'Not a site' }), {
    name: 'ShoalError',
    reason: 'site-name-invalid',
  });
});
