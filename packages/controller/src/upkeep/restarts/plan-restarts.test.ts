import type { MaintenanceRunView, NodeView, ServiceStatusView } from '@shoal/common';
import t from 'tap';
import { pauseAfter, planRestarts, type RestartSnapshot } from './plan-restarts.js';

const pendingRestart = { reason: 'libc.so.6 was updated', reloadSuffices: false };
const node = (name: string, status: Partial<ServiceStatusView> = {}, view: object = {}) =>
  ({
    ...{ name, connected: true, member: 'alive', draining: [], drainAsked: [], drifts: [] },
    services: [{ service: 'web', process: 'running', health: 'healthy', pendingRestart, ...status }],
    ...view,
  }) as unknown as NodeView;
const offline = { connected: false };
const [a, b, c, lb] = [node('a'), node('b'), node('c'), node('lb', { service: 'edge' })];
const plan = (nodes: NodeView[], more: Partial<RestartSnapshot> = {}) =>
  planRestarts({
    nodes,
    spec: { services: {} },
    pools: [{ service: 'web', balancer: 'edge' }],
    definitions: () => [],
    ...more,
  })[0];
const outcome = (...args: Parameters<typeof plan>) => plan(...args)?.obstacle ?? plan(...args)?.next;
const database: Partial<RestartSnapshot> = {
  definitions: () => [{ name: 'web', quorum: 'majority', health: null, drain: { handOver: ['true'] } }],
};

t.test('a service restarts if its clients can go elsewhere', async (t) => {
  t.equal(outcome([a, b, lb]), 'a');
  t.equal(outcome([node('a', {}, offline), b, c, lb]), 'b');
  t.equal(outcome([node('a', {}, { drainAsked: ['*'] }), b, c, lb]), 'b');
  t.has(plan([node('a', { outerDrainMs: 9000 }), b]), { obstacle: undefined, gapMs: 9000 });
  t.equal(outcome([node('a', { primary: true }), b, c], database), 'b', 'the primary comes last');
  const reloading = node('a', { pendingRestart: { ...pendingRestart, reloadSuffices: true } });
  t.has(plan([reloading]), { command: 'reload', obstacle: undefined });
});

t.test('otherwise the reason is reported', async (t) => {
  t.match(outcome([a, lb]), 'only one instance');
  t.match(outcome([a, b]), 'no load balancer');
  t.match(outcome([a, node('b', {}, offline), lb]), 'last healthy node');
  t.match(outcome([a, b, node('c', { health: 'unhealthy' }), lb]), 'unhealthy on c');
  t.match(outcome([a, b, node('lb', { service: 'edge' }, offline)]), 'on lb may not follow');
  t.match(outcome([a, b], database), 'both of its nodes');
  t.match(outcome([a, b, node('c', {}, offline)], database), 'needs 2 of its 3');
  t.match(outcome([node('a', {}, { drifts: [{ service: 'web' }] })]), 'drifted');
  t.match(outcome([node('a', {}, { desired: { hash: 'new' } })]), "doesn't run its revision");
});

t.test("a service's setting overrides that of the cluster, but never a quorum", async (t) => {
  const rollout = { restartAfterUpdates: 'never' } as const;
  t.match(outcome([a, b, lb], { spec: { services: {}, rollout } }), 'is never');
  const spec = {
    services: { web: { blueprint: 'app', nodes: 'all', restartAfterUpdates: 'always' } },
    rollout,
  } as const;
  t.equal(outcome([a], { spec }), 'a');
  t.match(outcome([a, b, node('c', {}, offline)], { ...database, spec }), 'needs 2 of its 3');
});

t.test('an abort pauses restarts for a day, and a failure for good', async (t) => {
  const isPaused = (status: string, hours: number, params: object = { automatic: 'true' }) =>
    pauseAfter({ status, params, endedAt: 0 } as MaintenanceRunView, hours * 3_600_000) !== undefined;
  t.same([isPaused('aborted', 23), isPaused('failed', 999)], [true, true]);
  t.same(
    [isPaused('aborted', 25), isPaused('succeeded', 0), isPaused('failed', 0, {})],
    [false, false, false],
  );
});
