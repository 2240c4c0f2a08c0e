import type { LogSource, TrafficWindow } from '@shoal/common';
import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { HostAccess } from '../context/host-access.js';
import { change, goodMinute, scene } from '../drain/scene.test.support.js';
import { RolledBackIntervals } from '../gate/rolled-back-intervals.js';
import type { ServiceInForce } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { trafficBefore } from './observe.js';

const access: LogSource = { source: 'access', file: '/nowhere/access.log', traffic: { status: 'status' } };
const idleMinute: TrafficWindow = { ms: 60_000, requests: 0, errors: 0, latency: [] };

/** What a change of `web` is compared with. `inForce`: whether it runs and is healthy; undefined: it is new. */
function before(
  counted: TrafficWindow | undefined,
  inForce?: {
    readonly process?: 'running' | 'failed';
    readonly healthy?: boolean;
    readonly logs?: LogSource[];
  },
  logs: readonly LogSource[] = [access],
): Promise<TrafficWindow | undefined> {
  const { process = 'running', healthy = true, logs: old = [access] } = inForce ?? {};
  const health = { url: 'http://127.0.0.1:1/', intervalMs: 1, timeoutMs: 1, healthyForMs: 1, deadlineMs: 1 };
  const web = { name: 'web', supervised: true, health, logs: old } as Partial<ServiceInForce>;
  const host = {
    clock: systemClock,
    state: { current: { services: inForce === undefined ? [] : [web] } },
    supervisor: { status: async () => ({ state: process }) },
    probe: async () => ({ healthy, detail: '' }),
  } as unknown as HostAccess;
  const attempt = {
    host,
    journal: { begin: {} },
    traffic: { window: () => counted, lastSeen: () => undefined },
    tried: new RolledBackIntervals(),
  } as unknown as AttemptContext;
  return trafficBefore({ name: 'web', logs }, attempt);
}

t.test('a change is compared with the service as it was, if it worked', async (t) => {
  t.match(await before(goodMinute, {}), { requests: 6000 });
  t.match(await before(idleMinute, {}), { requests: 0 }, 'nobody used it');
  t.match(await before(undefined), { requests: 0 }, 'it is new here');
  t.match(await before(undefined, { logs: [] }), { requests: 0 }, 'its log reports requests from now on');
  t.equal(await before(undefined, undefined, []), undefined, 'nothing reports its requests');
  t.equal(await before(undefined, {}), undefined, 'this agent reads no logs');
  t.equal(await before(idleMinute, { healthy: false }), undefined, 'unhealthy: any change may repair it');
  t.equal(await before(idleMinute, { process: 'failed' }), undefined, 'it has no process');
  t.match(await before(goodMinute, { healthy: false }), { requests: 6000 }, 'it still answered requests');
});

t.test('a new service is used by load balancers while it is watched, and removed if it fails', async (t) => {
  const s = await scene(t, 18467);
  s.traffic.after = { ms: 0, requests: 100, errors: 10, latency: [] };
  const { drain: _, ...service } = s.service('one');
  const seen: unknown[] = [];
  const changing = change(s, 1, [{ ...service, logs: [access] }], { observeMs: 5000 });
  const timer = setInterval(() => {
    const { state, services = [] } = s.host.converger.report();
    if (state === 'GATING' && services.length > 0) seen.push(services);
  }, 20);
  t.teardown(() => clearInterval(timer));
  const report = await changing;
  t.match(report.failure, { service: 'toy', step: 'gate', undone: true });
  t.match(report.failure?.message, /^10 % of 100 requests failed in the .* after the change, unknown before/);
  t.match(seen[0], [{ service: 'toy', health: 'healthy' }]);
  t.same(report.services, []);
  t.match(s.host.observed.at(-2), [{ service: 'toy', logs: [access] }], 'its requests were counted');
  t.same(s.host.observed.at(-1), []);
});
