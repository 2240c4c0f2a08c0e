import { type DisruptionCase, disruptionCases } from '@shoal/common/testing/disruption-cases';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { StepError } from '../host/step-error.js';
import { awaitDisruption } from './attempt/await-disruption.js';
import { change, other, scene } from './drain/scene.test.support.js';
import { mayRepairNow } from './drift/repair-turn.js';
import { RestartScheduler } from './loop/restart-scheduler.js';
import type { RenderedService } from './model/rendered.js';
import { ServiceSizes } from './render/service-sizes.js';
import { notesOf } from './testing/harness.test.support.js';

const hour = 3_600_000;

function viewOf({ definition, states }: DisruptionCase) {
  const members = [...states]
    .filter(([, state]) => state !== 'lost')
    .map(([name, state]) => ({
      name,
      tags: {
        svc: state === 'unhealthy' ? 'web:u' : 'web:h',
        drain: /drained|changing/.test(state) ? 'web' : '',
      },
    }));
  return { service: 'web', node: 'a', members, definition };
}

/** An attempt in virtual time. */
const inAttempt =
  (begin: object, isRollback = false) =>
  (one: DisruptionCase) => {
    let now = 0;
    const attempt: unknown = {
      journal: { begin: { ...begin, manifest: { services: [one.definition] } } },
      host: {
        state: { current: { services: [{ name: 'web', health: {} }] } },
        clock: {
          elapsed: () => now,
          sleep: async (ms: number) => {
            now += ms;
          },
        },
        probe: async () => ({ healthy: one.states.get('a') !== 'unhealthy' }),
      },
      signals: new Proxy({}, { get: () => new AbortController().signal }),
      progress: { event: () => {} },
      drains: { has: () => one.states.get('a') === 'drained' },
      facts: () => ({ node: { name: 'a' }, members: viewOf(one).members }),
    };
    const undone = isRollback ? ({ health: {} } as RenderedService) : undefined;
    return awaitDisruption('web', attempt as Parameters<typeof awaitDisruption>[1], undone).then(
      () => true,
      (error) => (error instanceof StepError ? false : Promise.reject(error)),
    );
  };

function forMembers(one: DisruptionCase): boolean {
  const scheduler = new RestartScheduler();
  return [0, hour].some((now) => scheduler.mayRestartNow({ ...viewOf(one), membersFrozen: false, now }));
}

const triggers: Record<string, (one: DisruptionCase) => boolean | Promise<boolean>> = {
  rollout: inAttempt({ purpose: 'manifest', gate: { keepsAvailable: true } }),
  'all-at-once': inAttempt({ purpose: 'manifest', gate: {} }),
  rollback: inAttempt({ purpose: 'manifest', gate: { keepsAvailable: true } }, true),
  restart: inAttempt({ purpose: 'repair' }),
  members: forMembers,
  drift(one) {
    const service = {
      name: 'web',
      steps: [{ id: 'config', notify: 'restart' }],
    } as unknown as RenderedService;
    return mayRepairNow({
      ...viewOf(one),
      expected: [...one.states.keys()],
      service,
      steps: ['config'],
      since: 0,
      now: hour,
    });
  },
  // A new size changes the rendering, whose restart then takes its turn like any other.
  size(one) {
    const sizes = new ServiceSizes();
    return (
      [0, hour].some(
        (now) => sizes.ask({ ...viewOf(one), definition: undefined, known: 9, now }).size !== 9,
      ) && forMembers(one)
    );
  },
};

for (const [trigger, goesAhead] of Object.entries(triggers)) {
  t.test(`the trigger ${trigger} meets every guard`, async (t) => {
    for (const one of disruptionCases(trigger)) t.equal(await goesAhead(one), one.goesAhead, one.title);
  });
}

t.test(
  'a rollout restarts the last healthy instance only once another one is back, but reloads it at once',
  async (t) => {
    const s = await scene(t, 18491, [other('toy:u')]);
    const gate = { observeMs: 0, keepsAvailable: true };
    const reloading = (body: string) => ({
      ...s.service(body),
      process: { ...s.service(body).process, reloadSignal: 'SIGHUP' as const },
    });
    await change(s, 1, [reloading('one')], gate);
    t.equal((await change(s, 2, [reloading('two')], gate)).runningRevision, 2);
    const changing = change(s, 3, [s.service('three')], gate);
    await until('the wait', () => s.host.kinds().includes('availability:started'));
    t.same(notesOf(s.directory), ['start', 'reload']);
    s.host.members = s.host.members.with(1, other());
    t.equal((await changing).runningRevision, 3);
  },
);

t.test(
  'a restart waits until the load balancers have confirmed the drain, but not beyond its timeout',
  { skip: needs('iproute2') },
  async (t) => {
    let pending = ['lb on edge still uses it'];
    const s = await scene(t, 18492, [other()], async () => ({ pending, notVerified: [] }));
    await change(s, 1, [s.service('one')]);
    const changing = change(s, 2, [s.service('two', {}, { settle: '50ms', quiet: '20ms', timeout: '5m' })]);
    await until('the wait', () =>
      s.host.events.some(({ text }) => text === 'waiting, because lb on edge still uses it'),
    );
    t.same(notesOf(s.directory), ['start']);
    pending = [];
    t.equal((await changing).runningRevision, 2);
    t.notOk(s.host.kinds().includes('drain:warning'));

    pending = ['lb on edge still uses it'];
    const brief = { settle: '50ms', quiet: '20ms', timeout: '100ms' };
    t.equal((await change(s, 3, [s.service('three', {}, brief)])).runningRevision, 3);
    t.match(
      s.host.events.findLast(({ kind }) => kind === 'warning'),
      { text: 'the drain is not verified: lb on edge still uses it' },
    );
  },
);
