import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Lease, verifyDocument } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { loggedIn, password } from '../callers.test.support.js';
import type { RunningController } from '../controller.js';
import { admin, agents, apply, awaitsPromotion, ended, fixture, specOf } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import type { CoreModules } from '../leader-core.js';
import { startWebServer } from '../observe/alerts/delivery/servers.test.support.js';
import { completeFirstRun } from '../people/access/first-run.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { startEtcd, type TestEtcd } from './etcd/etcd.test.support.js';

t.setTimeout(300_000);
const skip = needs('etcd');
let etcd: TestEtcd;
if (!skip) etcd = await startEtcd(t);
const vendor = await TestVendor.create();

/** The same node, connected to another controller. */
async function moved(t: Test, { identity, report, checkpoint }: FakeAgent, to: RunningController) {
  const agent = Object.assign(new FakeAgent(to.addresses.grpc, identity), {
    report,
    checkpoint: checkpoint ?? {},
  });
  t.teardown(() => agent.close());
  await agent.connect();
  return agent;
}

async function leaseOf({ identity, received }: FakeAgent): Promise<Lease> {
  const signed = await until('a lease', () => received.findLast(({ lease }) => lease !== null)?.lease);
  return verifyDocument<Lease>(signed, identity.manifestPublicKeyPem, 'lease');
}

t.test('rollout, checkpoints, key rotation, audit chain and timeline continue', { skip }, async (t) => {
  const cluster = await startControllers(t, { etcd, count: 2 });
  const first = await cluster.leader();
  const [enrolled] = (await agents(t, first, ['a'])) as [FakeAgent];
  const agent = await moved(t, enrolled, first);
  agent.behavior = 'hold';
  const create = 'create: { secrets: [key], certificates: { inner: { hosts: [a.internal] } } }';
  await apply(first, specOf('one', create));
  const created = (await first.parts.secrets.list())[0]?.version;
  const { rotation } = await first.parts.gossipKeys.rotate([], admin);
  await until('offer and checkpoint', () => agent.offers.length === 1 && agent.checkpoint?.mark);
  const { head } = await first.parts.auditKeeper.verify();
  const next = await cluster.changeLeader();
  const { gossipKeys, rollouts, auditKeeper, timeline } = next.parts;
  t.match(gossipKeys.view().rotation, {
    startedAt: rotation?.startedAt,
    endedAt: null,
  });
  (await moved(t, agent, next)).finish(`${agent.report.convergingHash}`, 1);
  await ended(next, 1);
  t.match(await rollouts.get(1), { status: 'succeeded' });
  await apply(next, specOf('two', create));
  t.match(await next.parts.secrets.list(), [{ name: 'key', version: created }], 'nothing is created twice');
  t.same((await auditKeeper.verify(head)).problems, []);
  const { events } = await timeline.list(
    { kinds: ['controller-changed', 'controller-started', 'recovery'] },
    9,
  );
  t.same(
    events.map(({ text }) => text),
    ['Controller c2 leads now. c1 handed over', 'Controller c1 leads now'],
  );
});

t.test("an alert isn't sent again, and the next leader reports its end", { skip }, async (t) => {
  const { address, requests } = await startWebServer(t);
  const alerts = { after: '0s', receivers: [{ webhook: `http://${address}/hook` }] };
  let skippedMs = 0;
  const options = () => ({ now: () => Date.now() + skippedMs });
  const cluster = await startControllers(t, { etcd, count: 2, config: { alerts }, options });
  const first = await cluster.leader();
  const [agent] = (await agents(t, first, ['a'])) as [FakeAgent];
  await apply(first, specOf('one'));
  await ended(first, 1);
  agent.sendReport({ services: [{ service: 'web', process: 'running', health: 'unhealthy' }] });
  await until('the alert', () => requests.length === 1);
  const next = await cluster.changeLeader();
  const again = await moved(t, agent, next);
  again.sendReport({ services: [{ service: 'web', process: 'running', health: 'healthy' }] });
  await until('the report', () => next.parts.nodes.view('a').services[0]?.health === 'healthy');
  skippedMs = 120_000;
  await until('its end', () => requests.length === 2);
  t.match(requests[1], { body: { alerts: [{ code: 'node-unhealthy', endedAt: /\d/ }] } });
});

t.test(
  'the first-run link stays valid, and a follower renews its revoked credentials',
  { skip },
  async (t) => {
    const cluster = await startControllers(t, { etcd, count: 2 });
    const { firstRunUrl = '', credentialsFile } = await cluster.leader();
    const { parts } = await cluster.changeLeader();
    const input = { token: firstRunUrl.replace(/.*=/, ''), name: 'ann', password, address: '' };
    t.match(await completeFirstRun((parts as unknown as CoreModules).store, input, Date.now()), {
      name: 'ann',
    });
    const certificate = async () => JSON.parse(await readFile(credentialsFile, 'utf8')).certificatePem;
    const before = await certificate();
    await parts.adminCredentials.rotate();
    await until('new credentials', async () => (await certificate()) !== before);
  },
);

t.test(
  'a leader whose clock is five minutes ahead, and that lacks the license file, does no harm',
  { skip },
  async (t) => {
    const directory = fixture(t);
    const license = join(directory, 'license');
    await writeFile(license, await vendor.issue({ id: 'L-1', tier: 'premium' }));
    const hosts = [{ config: { license } }, { hostClock: () => Date.now() + 300_000 }, {}];
    const options = (index: number) => ({ ...hosts[index], trustedLicenseKeys: vendor.trust });
    const cluster = await startControllers(t, { etcd, directory, options });
    const first = await cluster.leader();
    const notice = async () =>
      (await first.parts.status.view()).notices.find(({ code }) => code === 'clock-wrong');
    t.equal(
      (await until('the notice', notice)).text,
      "The clock of controller c2 is 5 min ahead of the cluster's time, which it uses instead",
    );
    const ahead = await cluster.changeLeader('c2');
    const [agent] = (await agents(t, ahead, ['a'])) as [FakeAgent];
    const { cookie } = await loggedIn(ahead, 'ann', { role: 'admin' });
    const next = await cluster.changeLeader('c3');
    const [before, after] = [await leaseOf(agent), await leaseOf(await moved(t, agent, next))];
    t.same([before.tier, after.tier], ['premium', 'premium']);
    t.ok(after.serial > before.serial);
    const found = await next.parts.sessions.find('browser', cookie, { touch: true });
    const { events } = await next.parts.timeline.list({}, 50);
    const times = [
      before.issuedAt,
      after.issuedAt,
      Number(found?.session.createdAt),
      ...events.map(({ at }) => at),
    ];
    t.ok(Math.max(...times) < Date.now() + 2000, 'leases, sessions and events have the right time');
  },
);

t.test('the next leader continues running, waiting and queued rollouts', { skip }, async (t) => {
  const names = ['web', 'api', 'blog'];
  const [directory, config] = [fixture(t, names), { apply: { parallelRollouts: 1 } }];
  const cluster = await startControllers(t, { etcd, count: 2, directory, config });
  const first = await cluster.leader();
  const [a, b] = (await agents(t, first, ['a', 'b'])) as [FakeAgent, FakeAgent];
  const change = (bodies: readonly string[], strategy = 'one-by-one') => {
    const services = names.map((name, at) => [
      name,
      { blueprint: name, nodes: 'all', params: { body: bodies[at] } },
    ]);
    return apply(
      first,
      JSON.stringify({ cluster: 'shoal', services: Object.fromEntries(services), rollout: { strategy } }),
    );
  };
  const running = ({ parts }: RunningController) =>
    parts.rollouts.running.map(({ revision, services, waits }) => `${revision} ${services} ${waits}`.trim());
  await ended(first, (await change(['w1', 'a1', 'b1'])).revision);
  await awaitsPromotion(first, (await change(['w2', 'a1', 'b1'], 'canary')).revision);
  a.behavior = 'hold';
  await change(['w2', 'a2', 'b1']);
  await until('its first offer', () => a.report.convergingHash);
  await change(['w2', 'a2', 'b2']);
  await first.parts.driver.request({ what: 'promote', revision: 2 }, admin);
  const queued = 'Queued behind revision 3, because apply.parallelRollouts is 1';
  const expected = [`2 web ${queued}`, '3 api', `4 blog ${queued}`];
  await until('the queue', () => running(first).join() === expected.join());

  const next = await cluster.changeLeader();
  t.same(running(next), expected);
  const [again, other] = [await moved(t, a, next), await moved(t, b, next)];
  again.finish(`${a.report.convergingHash}`, 3);
  await ended(next, 4);
  t.same(
    (await next.parts.rollouts.statuses(9)).map(({ status }) => status),
    Array(4).fill('succeeded'),
  );
  const versions = other.offers.map(({ services }) =>
    names.map((name) => services.find((one) => one.name === name)?.params['body']).join(),
  );
  t.same([...new Set(versions)], ['w1,a2,b1', 'w2,a2,b1', 'w2,a2,b2'], 'one at a time, the oldest first');
  await until('one target for each node', () => next.parts.targets.revisions().size === 1);
});
