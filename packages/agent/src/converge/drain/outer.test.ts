import type { ManifestService } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { systemClock } from '../../host/clock.js';
import { healthOf } from '../../local-api/health.js';
import { ServiceChecks } from '../../upkeep/maintenance/service-checks.js';
import { change, type Scene, scene } from './scene.test.support.js';

const drainWaitMs = 3200;

/** A service without a drain section that restarts with each new body. */
function plain(s: Scene, body: string, variables: ManifestService['variables'] = {}): ManifestService {
  const { drain: _, ...service } = s.service(body);
  return { ...service, variables };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

t.jobs = 3;

t.test('without an outer load balancer, a service that gets requests restarts without waiting', async (t) => {
  const s = await scene(t, 18431);
  s.host.health = { address: '127.0.0.1:9899', isExposed: false, drainWaitMs };
  s.traffic.seen = Number.POSITIVE_INFINITY;
  await change(s, 1, [plain(s, 'one')]);
  const report = await change(s, 2, [plain(s, 'two')]);
  t.equal(report.runningRevision, 2);
  t.notOk(s.told().some((kind) => kind.startsWith('drain')));
  t.equal(report.services?.[0]?.outerDrainMs, undefined);
});

t.test('a service that passes health on waits for outer load balancers, before and after', async (t) => {
  const s = await scene(t, 18432);
  s.host.health = { address: '127.0.0.1:9899', isExposed: false, drainWaitMs };
  const variables = { agent: '{{ service.healthAddress }}' };
  const health = () => healthOf(s.host.converger, 'toy');
  t.match(await change(s, 1, [plain(s, 'one', variables)]), { services: [{ outerDrainMs: drainWaitMs }] });
  t.equal(health(), 'ok');
  const begun = performance.now();
  const changing = change(s, 2, [plain(s, 'two', variables)]);
  await until('the drain', () => health() === 'draining');
  await until('the change', () => s.told().includes('config:started'));
  t.ok(performance.now() - begun >= drainWaitMs, 'it changes after the wait');
  await until('its return', () => health() === 'ok');
  t.not(s.host.converger.report().state, 'IDLE', 'the next node has to wait');
  t.equal((await changing).runningRevision, 2);
  t.ok(performance.now() - begun >= 2 * drainWaitMs);
});

t.test('maintenance on a node with a health port waits for outer load balancers too', async (t) => {
  const s = await scene(t, 18433);
  s.host.health = { address: '127.0.0.1:9899', isExposed: true, drainWaitMs: 3600 };
  await change(s, 1, [s.service('one')]);
  const checks = new ServiceChecks({ converger: s.host.converger, traffic: s.traffic, clock: systemClock });
  const task = { signal: new AbortController().signal, progress: () => {} };
  const waits = await Promise.all([
    timed(() => checks.silence(task)),
    timed(() => checks.compare({}, { observeMs: 0 }, true, task)),
  ]);
  t.ok(Math.min(...waits) >= 3590, `waited ${waits.join(' and ')} ms`);
});
