import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { agents, apply, fixture, specOf, start } from '../controller.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { sampleOf, times } from './telemetry/traffic/traffic.test.support.js';

t.test('requests that nodes send are found, even if their clocks are wrong', async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await apply(controller, specOf('one'));
  const { traffic, stats, services, liveTraffic } = controller.parts;
  for (const [agent, aheadMs] of [
    [a, 0],
    [b, 3_600_000],
  ] as const) {
    agent.sendReport({ services: [{ service: 'web', process: 'running', health: 'healthy' }] });
    const now = Date.now() + aheadMs;
    const sample = sampleOf(1, now - 20_000, 'web', times(30));
    const samples = [{ ...sample, atMs: now, values: { 'cpu.used': 0.5 } }];
    await agent.shipStats({ spoolId: 's', sentAtMs: now, samples });
    await agent.shipStats({ spoolId: 's', sentAtMs: now, samples });
  }
  const minute = { since: Date.now() - 60_000 };
  const { groups } = await traffic.query({ by: 'node', ...minute });
  t.match(groups, [
    { name: 'a', total: { requests: 30 } },
    { name: 'b', total: { requests: 30 } },
  ]);
  for (const { at } of stats.latest()) t.ok(Math.abs(at - Date.now()) < 60_000, 'metrics are corrected too');
  const [web] = await until('both nodes report the service', async () => {
    const list = await services.list();
    return list[0]?.members['serving'] === 2 ? list : undefined;
  });
  t.match(web, { name: 'web', traffic: { requests: 60 } });

  liveTraffic.watch({ node: 'b' });
  await until('the node is asked for live traffic', () =>
    b.received.some((message) => message.liveTraffic?.everyMs === 1000),
  );
  t.notOk(a.received.some((message) => message.liveTraffic !== null));

  await controller.stop();
  const again = await start(t, directory);
  const kept = await again.parts.traffic.query({ by: 'all', ...minute });
  t.equal(kept.groups[0]?.total.requests, 60, 'after a restart');
});
