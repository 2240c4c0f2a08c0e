import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from './controller.js';
import { admin, fixture, options } from './controller.test.support.js';
import { enroll, FakeAgent } from './serve/link/fake-agent.test.support.js';

const intervalsOf = ({ received }: FakeAgent): number[] =>
  received.flatMap(({ pace }) => pace?.minSampleIntervalMs ?? []);

t.test('a saturated controller slows its agents down and reports it, until it is calm again', async (t) => {
  const thread = { active: 0, idle: 0, utilization: 0 };
  const { eventLoopUtilization } = performance;
  Object.assign(performance, { eventLoopUtilization: () => ({ ...thread }) });
  t.teardown(() => Object.assign(performance, { eventLoopUtilization }));
  const vendor = await TestVendor.create();
  const controller = await startController({ ...options(fixture(t)), trustedLicenseKeys: vendor.trust });
  t.teardown(() => controller.stop());
  await controller.parts.license.install(await vendor.issue(), admin);
  const isReported = async () =>
    (await controller.parts.status.view()).notices.some(({ code }) => code === 'controller-overloaded');
  const all: FakeAgent[] = [];
  const { token } = await controller.parts.tokens.create({ ttlMs: 3_600_000, uses: 100, createdBy: 'ann' });
  const { grpc } = controller.addresses;
  while (all.length < 100) {
    const agent = new FakeAgent(grpc, await enroll(grpc, token, `n${all.length}`));
    t.teardown(() => agent.close());
    await agent.connect();
    all.push(agent);
  }
  t.notOk(await isReported());

  thread.active += 10_000;
  await until('the longer interval', () => all.every((agent) => intervalsOf(agent).length > 0));
  t.ok(await isReported());
  const [returning, ...others] = all;
  returning?.disconnect();
  await until('the lost link', () => controller.parts.nodes.connection('n0') === null);
  t.match(await returning?.connect(), { welcome: {}, pace: { minSampleIntervalMs: 30_000 } });

  thread.idle += 120_000;
  await until('the usual interval', () => all.every((agent) => intervalsOf(agent).at(-1) === 0));
  t.strictSame(
    others.map(intervalsOf),
    others.map(() => [30_000, 0]),
    'each change is sent once',
  );
  t.notOk(await isReported());
});
