import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Lease, verifyDocument } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type RunningController, startController } from '../controller.js';
import {
  admin,
  agents,
  apply,
  blueprint,
  ended,
  fixture,
  options,
  specOf,
} from '../controller.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';

const vendor = await TestVendor.create();

async function licensed(t: Test, directory: string, license?: string): Promise<RunningController> {
  const controller = await startController({
    ...options(directory, license === undefined ? {} : { license }),
    trustedLicenseKeys: vendor.trust,
  });
  t.teardown(() => controller.stop());
  return controller;
}

/** The leases that an agent received on its connection, in order. */
function leases({ identity, received }: FakeAgent): Lease[] {
  return received.flatMap(({ lease }) =>
    lease === null ? [] : [verifyDocument<Lease>(lease, identity.manifestPublicKeyPem, 'lease')],
  );
}

t.test('nodes at too many sites are refused, and accepted with a larger license', async (t) => {
  const controller = await licensed(t, fixture(t));
  const { parts, addresses } = controller;
  const { token } = await parts.tokens.create({ ttlMs: 60_000, uses: 20, createdBy: 'ann' });
  const join = (name: string, site: string) => enroll(addresses.grpc, token, name, site);
  await join('b1', 'berlin');
  await t.rejects(join('p1', 'paris'), {
    code: 'resource_exhausted',
    message: 'Node "p1" at location "paris" can\'t join: the free tier allows 1 location, in use: berlin',
    hint: /shoal license install FILE/,
  });
  await parts.license.install(await vendor.issue({ id: 'L-1', tier: 'e-commerce' }), admin);
  await join('p1', 'paris');
  await apply(controller, specOf('everywhere'));
  await t.rejects(join('r1', 'rome'), {
    code: 'resource_exhausted',
    message:
      'Node "r1" at location "rome" can\'t join: the license L-1 (e-commerce) allows 2 locations, in use: berlin, paris',
  });
  await join('b2', 'berlin');
  const larger = await vendor.issue({ id: 'L-2', tier: 'premium' });
  t.match(
    await parts.license.preview(larger),
    {
      licenseId: 'L-2',
      limits: { sites: { limit: 5, used: 2 } },
      problems: [{ licenseId: 'L-1', reason: 'superseded' }],
    },
    'a preview shows what it would change',
  );
  t.match(parts.license.view(), { licenseId: 'L-1', problems: [] }, 'a preview changes nothing');
  await t.rejects(parts.license.preview(`${larger.slice(0, -4)}AAAA`), { code: 'permission_denied' });
  await parts.license.install(larger, admin);
  await join('r1', 'rome');
  const status = await parts.status.view();
  t.match(status, {
    tier: 'premium',
    license: {
      licenseId: 'L-2',
      limits: { sites: { limit: 5, used: 3 }, nodes: { limit: null, used: 4 } },
    },
    warnings: [],
  });
  await parts.license.remove('L-1', admin);
  await parts.license.remove('L-2', admin);
  t.match((await parts.status.view()).warnings, [
    'Nodes are at 3 locations, but the free tier allows 1. They keep running; no other location can be added',
  ]);
  await t.rejects(join('o1', 'oslo'), { code: 'resource_exhausted' });
  await join('r2', 'rome');
  t.equal(parts.nodes.views().length, 5, 'running nodes stay');
});

t.test('every connected node gets a lease with a higher serial as soon as the license changes', async (t) => {
  const directory = fixture(t);
  const controller = await licensed(t, directory);
  const linked = await agents(t, controller, ['a', 'b', 'c']);
  const issued = await vendor.issue({ id: 'L-1', tier: 'e-commerce', leaseMs: 3_600_000 });
  await controller.parts.license.install(issued, admin);
  await until('all have it', () => linked.every((agent) => leases(agent).length === 2));
  for (const agent of linked) {
    const [first, second] = leases(agent);
    t.match(first, {
      format: 2,
      tier: 'free',
      licenseId: null,
      limits: { requestsPerSecond: 100 },
      features: [],
    });
    t.equal((first?.expiresAt ?? 0) - (first?.issuedAt ?? 0), 7 * 86_400_000);
    t.match(second, { tier: 'e-commerce', licenseId: 'L-1', limits: {}, graceMs: 514_286 });
    t.equal((second?.expiresAt ?? 0) - (second?.issuedAt ?? 0), 3_600_000);
    t.ok((second?.serial ?? 0) > (first?.serial ?? 0));
  }
  const serials = linked.flatMap((agent) => leases(agent).map(({ serial }) => serial));
  t.equal(new Set(serials).size, 6, 'no duplicate serials');
  await controller.stop();
  const again = await licensed(t, directory);
  const identity = linked[0]?.identity;
  if (identity === undefined) throw new Error('no agent');
  const back = new FakeAgent(again.addresses.grpc, identity);
  t.teardown(() => back.close());
  back.leaseSerial = Date.parse('2100-01-01T00:00:00Z');
  await back.connect();
  await until('a lease', () => leases(back).length > 0);
  t.match(leases(back)[0], { tier: 'e-commerce', licenseId: 'L-1' }, 'the license is kept across a restart');
  t.ok((leases(back)[0]?.serial ?? 0) > Math.max(...serials));
  t.equal(leases(back)[0]?.serial, back.leaseSerial + 1, "higher than the node's own serial");
});

t.test("a node can't move to a site beyond the limit until the license allows it", async (t) => {
  const controller = await licensed(t, fixture(t));
  const [agent] = await agents(t, controller, ['a', 'b']);
  if (agent === undefined) throw new Error('no agent');
  const site = () => controller.parts.nodes.view('a').site;
  agent.close();
  const moved = new FakeAgent(controller.addresses.grpc, agent.identity);
  t.teardown(() => moved.close());
  await moved.connect('rome');
  await until('the warning', async () => (await controller.parts.status.view()).warnings.length > 0);
  t.match((await controller.parts.status.view()).warnings, [
    'Node "a" at location "rome" can\'t move: the free tier allows 1 location, in use: default. It stays at location "default" until there is room',
  ]);
  t.equal(site(), 'default');
  await controller.parts.license.install(await vendor.issue({ tier: 'premium' }), admin);
  await until('the node moves', () => site() === 'rome');
  t.same((await controller.parts.status.view()).warnings, []);
});

t.test('a node that is waiting to move does so when other nodes are removed', async (t) => {
  const controller = await licensed(t, fixture(t));
  const { parts, addresses } = controller;
  await parts.license.install(await vendor.issue({ id: 'L-1', tier: 'e-commerce' }), admin);
  const { token } = await parts.tokens.create({ ttlMs: 60_000, uses: 20, createdBy: 'ann' });
  const link = async (name: string, site: string): Promise<FakeAgent> => {
    const agent = new FakeAgent(addresses.grpc, await enroll(addresses.grpc, token, name, site));
    t.teardown(() => agent.close());
    await agent.connect(site);
    return agent;
  };
  const moves = async (agent: FakeAgent, site: string): Promise<void> => {
    agent.close();
    const moved = new FakeAgent(addresses.grpc, agent.identity);
    t.teardown(() => moved.close());
    await moved.connect(site);
  };
  const site = (name: string) => parts.nodes.view(name).site;
  const waiting = () =>
    parts.license.view().warnings.filter(({ message }) => message.includes("can't move")).length;
  const [a, b, c] = [await link('a', 'berlin'), await link('b', 'berlin'), await link('c', 'berlin')];
  const p = await link('p', 'paris');
  await link('d', 'berlin');
  await ended(controller, (await apply(controller, specOf('everywhere'))).revision);
  await moves(a, 'rome');
  await moves(b, 'oslo');
  await moves(c, 'bern');
  await until('three nodes are waiting', () => waiting() === 3);
  await moves(p, 'oslo');
  await until('b has moved', () => site('b') === 'oslo');
  t.same([site('a'), site('c'), waiting()], ['berlin', 'berlin', 2]);
  await parts.nodeChanges.remove('c', admin);
  t.equal(waiting(), 1, 'a removed node is no longer waiting');
  await parts.nodeChanges.remove('p', admin);
  await parts.nodeChanges.remove('b', admin);
  await until('a has moved', () => site('a') === 'rome');
  t.equal(waiting(), 0);
});

t.test('a licensed feature needs a license to start, but not to keep running', async (t) => {
  const directory = fixture(t);
  const own = join(directory, 'blueprints', 'guard');
  await mkdir(own);
  const guard = blueprint.replace('name: web', 'name: guard\nfeature: waf').replace('web.conf', 'guard.conf');
  await writeFile(join(own, 'blueprint.yaml'), guard);
  const controller = await licensed(t, directory);
  await agents(t, controller, ['a']);
  const spec = (body: string) => specOf(body, '').replace('blueprint: web', 'blueprint: guard');
  const refusal = {
    code: 'resource_exhausted',
    message:
      'cluster.yaml:4:16: services.web: blueprint guard@1.0.0 needs the licensed feature "waf"; the free tier includes none',
    hint: /shoal license install FILE/,
  };
  await t.rejects(apply(controller, spec('one')), refusal);
  await t.rejects(
    controller.parts.planner.plan({ spec: spec('one'), file: 'cluster.yaml', onNodes: false }, admin),
    refusal,
  );
  const limits = { sites: 1, nodes: 10, features: ['waf'], service: {} };
  await controller.parts.license.install(await vendor.issue({ tier: 'guarded', limits }), admin);
  await apply(controller, spec('one'));
  await ended(controller, 1);
  await controller.parts.license.remove(undefined, admin);
  await apply(controller, spec('two'));
  await ended(controller, 2);
  await apply(controller, specOf('three'));
  await ended(controller, 3);
  await t.rejects(apply(controller, spec('four')), refusal, "a removed feature can't be used again");
});

t.test("each node's lease is shown as reported, and problems give warnings", async (t) => {
  const controller = await licensed(t, fixture(t));
  const [a, b] = await agents(t, controller, ['a', 'b', 'c']);
  const lease = { tier: 'premium', state: 'active', expiresAtMs: 9, detail: '' };
  a?.sendReport({ lease });
  b?.sendReport({
    lease: { tier: 'free', state: 'degraded', expiresAtMs: 0, detail: 'its lease has ended' },
  });
  const { parts } = controller;
  await until(
    'both nodes report their lease',
    () => parts.nodes.views().filter((node) => node.lease !== null).length === 2,
  );
  t.same(parts.nodes.view('a').lease, { tier: 'premium', state: 'active', expiresAt: 9 });
  t.match(await parts.status.view(), {
    leases: { active: 1, degraded: 1 },
    warnings: [
      "Node b is degraded: it serves within the limits of the free tier, outside the cluster's gossip",
    ],
  });
});

t.test('the license file is read again on request, and changes are events', async (t) => {
  const file = join(fixture(t), 'license');
  const controller = await licensed(t, fixture(t), file);
  const { parts } = controller;
  const events: unknown[] = [];
  const ending = new AbortController();
  const listening = (async () => {
    for await (const event of parts.events.subscribe(ending.signal))
      if (event.type === 'license') events.push(event);
  })();
  await writeFile(file, await vendor.issue({ id: 'L-1', tier: 'premium' }));
  await controller.reload();
  t.match(parts.license.view(), { tier: 'premium', licenseId: 'L-1' });
  await parts.license.install(await vendor.issue({ id: 'L-2', tier: 'e-commerce' }), admin);
  await writeFile(file, 'nonsense');
  await controller.reload();
  await parts.license.remove('L-2', admin);
  await until('four events', () => events.length === 4);
  ending.abort();
  await listening;
  t.match(events, [
    { change: 'took-over', licenseId: 'L-1', license: { tier: 'premium', licenseId: 'L-1' } },
    { change: 'installed', licenseId: 'L-2' },
    { change: 'refused', licenseId: null },
    { change: 'removed', licenseId: 'L-2', license: { tier: 'free', status: 'refused' } },
  ]);
});
