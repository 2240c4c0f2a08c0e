import {
  createLogger,
  createSigningKey,
  type HostTask,
  type Manifest,
  type SignedDocument__Output,
  signDocument,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import type { ServiceInForce } from '../../converge/model/state.js';
import { StepError } from '../../host/step-error.js';
import { Traffic } from '../../observe/traffic/traffic.js';
import { type ServiceCheckDeps, ServiceChecks } from './service-checks.js';
import type { TaskHandler } from './task-handler.js';
import { TaskRunner } from './task-runner.js';

const key = createSigningKey();
const recipient = { node: 'a', clusterId: 'c', manifestPublicKeyPem: key.publicKeyPem };
const task: HostTask = {
  kind: 'task',
  clusterId: 'c',
  node: 'a',
  id: '1',
  handler: 'test',
  stage: 'work',
  params: {},
  silence: 'required',
  gate: {},
};

const signed = (change: Partial<HostTask>, pem = key.privateKeyPem) =>
  signDocument({ ...task, ...change }, pem) as SignedDocument__Output;

/** An agent with one service, in virtual time. */
function agent(dataDir: string, work: TaskHandler['work'], handOver?: readonly string[], peers = ['a']) {
  const manifest = { services: [{ name: 'web', quorum: 'majority', peers }] } as unknown as Manifest;
  const drain = handOver && { handOver, on: 'restart', quietMs: 0, settleMs: 0, timeoutMs: 0 };
  const web = { health: 'healthy', errors: 0, isBusy: false, open: '', balancers: [] as string[] };
  let now = 0;
  const sleep = (ms: number) => {
    now += ms;
    return new Promise<void>((resolve) => setImmediate(resolve));
  };
  const checks = new ServiceChecks({
    clock: { now: () => now, elapsed: () => now, sleep },
    converger: {
      inForce: () => ({ manifest, services: [{ name: 'web', health: {}, drain } as ServiceInForce] }),
      awaitedBalancers: async () => web.balancers,
      openRequests: async () => ({ awaited: web.open, open: web.open, requests: 0 }),
      report: () => ({ services: [{ service: 'web', health: web.health }] }),
    },
    traffic: {
      lastSeen: () => (web.isBusy ? now : undefined),
      window: (_service, since, end) => ({ ms: end - since, requests: 100, errors: web.errors, latency: [] }),
    },
  });
  const runner = new TaskRunner({
    dataDir,
    checks,
    handlers: { test: { prepare: async () => undefined, work } },
    logger: createLogger({ name: 'test', level: 'silent' }),
    redact: (text) => text.replaceAll('hunter2', '***'),
    changed: () => undefined,
  });
  const send = (change: Partial<HostTask> = {}, pem = key.privateKeyPem) =>
    runner.receive([signed(change, pem)], recipient);
  const finish = async (change: Partial<HostTask> = {}) => {
    send(change);
    await until('the stage ends', () => runner.report().state !== 'running');
    return runner.report();
  };
  return { web, runner, send, finish };
}

t.test('a task continues after a reboot, and is compared with the traffic before it', async (t) => {
  const dataDir = t.testdir();
  const first = agent(dataDir, async ({ save, progress }) => {
    await save({ step: 'rebooted' });
    progress('rebooting');
    return new Promise(() => undefined);
  });
  await first.finish({ stage: 'prepare' });
  first.send();
  await until('it reboots', () => first.runner.report().message === 'rebooting');
  first.runner.stop();
  const second = agent(dataDir, async ({ saved }) => saved('step') ?? 'new');
  second.web.health = 'unknown';
  second.send();
  await until('it waits', () => second.runner.report().message === 'waiting for web to become healthy');
  second.web.health = 'healthy';
  t.match(await second.finish(), { state: 'done', message: 'rebooted' });
  second.web.errors = 50;
  t.match(await second.finish({ stage: 'check' }), {
    state: 'failed',
    message: /^web: 50 %.*0 % of 100 before/,
  });
  t.match(await second.finish({ id: '2' }), { message: 'new' });
});

t.test('tasks run side by side, are withdrawn one by one, and each keeps its record', async (t) => {
  const dataDir = t.testdir();
  const signals = new Map<string, AbortSignal>();
  const first = agent(dataDir, async ({ id, save, signal }) => {
    await save({ own: `saved by ${id}` });
    t.notOk(signals.has(id), `${id} starts once`);
    signals.set(id, signal);
    return new Promise(() => undefined);
  });
  const order = (...ids: string[]) => ids.map((id) => signed({ id, silence: 'none' }));
  first.runner.receive(order('1', '2', '3'), recipient);
  await until('all three work', () => signals.size === 3);
  first.runner.receive(order('2', '3'), recipient);
  t.same(
    [...signals].flatMap(([id, { aborted }]) => (aborted ? id : [])),
    ['1'],
  );
  first.runner.stop();

  const { runner } = agent(dataDir, async ({ saved }) => saved('own') ?? 'new');
  runner.receive(order('2', '3'), recipient);
  await until(
    'both end',
    () => runner.report().state === 'done' && runner.report().others?.[0]?.state === 'done',
  );
  t.match(runner.report(), { id: '2', message: 'saved by 2', others: [{ id: '3', message: 'saved by 3' }] });
});

t.test('a host whose requests continue is only changed if downtime is allowed, and only once', async (t) => {
  let calls = 0;
  const { web, finish } = agent(t.testdir(), async () => String(++calls));
  web.isBusy = true;
  t.match(await finish(), { state: 'skipped', message: /^web still got requests/ });
  await finish({ id: '2', silence: 'preferred' });
  t.match(await finish({ id: '2', silence: 'preferred' }), { state: 'done', message: '1' });
});

t.test('a host that a load balancer may still use is only changed if downtime is allowed', async (t) => {
  const { web, finish } = agent(t.testdir(), async () => '');
  web.balancers = ['lb on edge still uses it'];
  t.match(await finish(), { state: 'skipped', message: /^web: lb on edge still uses it\. Start or repair/ });
  t.match(await finish({ id: '2', silence: 'preferred' }), { state: 'done' });
});

t.test('a drained host is changed after its open requests', async (t) => {
  const { web, runner, send, finish } = agent(t.testdir(), async () => `open: ${web.open}.`);
  web.open = '1 open request';
  send();
  await until('the wait', () => runner.report().message === 'draining: web has 1 open request');
  web.open = '';
  t.match(await finish(), { state: 'done', message: 'open: .' });
});

t.test('a failure is reported with its output, without secrets', async (t) => {
  const { finish } = agent(t.testdir(), () => Promise.reject(new StepError('it broke', ['E: hunter2'])));
  t.match(await finish(), { state: 'failed', message: 'it broke', output: 'E: ***' });
});

t.test('a damaged record fails the task in progress, but not the next one', async (t) => {
  const { finish } = agent(t.testdir({ 'task.json': '{"id' }), async () => '');
  t.match(await finish(), { state: 'failed', message: /task.json can't be read/ });
  t.match(await finish({ id: '2', stage: 'prepare' }), { state: 'done' });
});

t.test('withdrawn tasks, and those for another node or with another signature, change nothing', async (t) => {
  const worked: string[] = [];
  const { runner, send, finish } = agent(t.testdir(), async ({ id }) => String(worked.push(id)));
  send();
  runner.receive([], recipient);
  send({ node: 'b' });
  send({}, createSigningKey().privateKeyPem);
  t.same(runner.report(), { kinds: ['test'] });
  await finish({ id: '2' });
  t.same(worked, ['2']);
});

t.test('a host is skipped if one of its services refuses to hand over', async (t) => {
  const { finish } = agent(t.testdir(), async () => 'rebooted', [
    'sh',
    '-c',
    'echo no replica for a $SHOAL_CHANGE; exit 1',
  ]);
  t.match(await finish(), {
    state: 'skipped',
    message: 'web: the restart was refused: no replica for a restart',
  });
});

t.test('allowing downtime overrides a refused hand-over, unless there is a quorum to lose', async (t) => {
  const withPeers = (...peers: string[]) =>
    agent(t.testdir(), async () => 'rebooted', ['false'], peers).finish({ silence: 'preferred' });
  t.match(await withPeers('a', 'b'), { state: 'done' });
  t.match(await withPeers('a', 'b', 'c'), { state: 'skipped' });
});

t.test('after a reboot, a page that was served before it and is now missing fails the gate', async (t) => {
  let now = Date.now();
  const source = { name: 'access', parser: 'json', traffic: { status: 'status', path: 'path' } } as const;
  const boot = (status: number) => {
    const traffic = new Traffic(() => now);
    traffic.follow([{ service: 'web', logs: [source] } as never]);
    const sleep = async (ms: number) => {
      for (const end = now + ms; now < end; now += 50)
        traffic.line('web', source as never, JSON.stringify({ status, path: '/sale' }));
    };
    const converger = {
      inForce: () => ({ manifest: null, services: [{ name: 'web' } as ServiceInForce] }),
      report: () => ({}),
      awaitedBalancers: async () => [],
      openRequests: async () => ({ awaited: '', open: '', requests: 0 }),
    };
    return {
      sleep,
      checks: new ServiceChecks({ traffic, converger, clock: { now: () => now, elapsed: () => now, sleep } }),
    };
  };
  const before = boot(200);
  await before.sleep(60_000);
  const context = { signal: new AbortController().signal, progress: () => {} };
  await t.rejects(
    boot(404).checks.compare(before.checks.baseline(), { changedAnswers: 'stop' }, true, context),
    /sale were answered with 404/,
  );
});

t.test("work on a host doesn't wait for a refused release, but a restart of that service does", async (t) => {
  const checks = new ServiceChecks({
    clock: { elapsed: () => 0, sleep: () => Promise.reject(new Error('it waits')) },
    converger: {
      inForce: () => ({ services: [{ name: 'web', health: {} }], kept: { refused: ['web'] } }),
      report: () => ({ services: [{ service: 'web', health: 'unhealthy' }] }),
    },
  } as unknown as ServiceCheckDeps);
  const task = { signal: new AbortController().signal, progress: () => {} };
  await t.resolves(checks.health(task));
  await t.rejects(checks.health({ ...task, params: { service: 'web' } }), /it waits/);
});
