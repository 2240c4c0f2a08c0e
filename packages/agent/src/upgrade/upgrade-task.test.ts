import { type HostUpgradeState, orderParams, type UpgradeOrder } from '@shoal/common';
import t from 'tap';
import type { TaskContext } from '../maintenance/task-handler.js';
import { UpgradeTask } from './upgrade-task.js';

type Phase = HostUpgradeState['phase'];

/** An agent of a version, on a host whose script moves to `next` when it is asked for anything. */
function agent(version: string, phase: Phase | undefined, next?: Phase) {
  const calls: string[] = [];
  const call = (name: string) => async () => void calls.push(name);
  const state = async (): Promise<HostUpgradeState | undefined> => {
    const now = calls.length > 0 ? next : phase;
    return now && { id: 'a', phase: now, from: '1.0.0', to: '2.0.0', message: 'it broke' };
  };
  const host = { state, install: call('install'), confirm: call('confirm'), rollBack: call('roll back') };
  return {
    calls,
    handler: new UpgradeTask({ host, version, directory: '', fetchPart: async () => undefined }),
  };
}

function task(order: Partial<UpgradeOrder> = {}, signal = new AbortController().signal): TaskContext {
  const params = orderParams({
    id: 'a',
    action: 'install',
    version: '2.0.0',
    seconds: 60,
    packages: [],
    ...order,
  });
  return { id: '1', params, signal, saved: () => undefined, async save() {}, progress() {}, output() {} };
}

t.test('the new agent confirms only after its gate', async (t) => {
  const { handler, calls } = agent('2.0.0', 'trial', 'upgraded');
  t.equal(await handler.work(task()), 'runs version 2.0.0');
  t.same(calls, []);
  await handler.passed(task());
  t.same(calls, ['confirm']);
});

t.test("after a rollback, the old agent reports it, and doesn't install or confirm", async (t) => {
  const { handler, calls } = agent('1.0.0', 'rolled-back');
  await t.rejects(handler.work(task()), /it broke. The host returned to version 1.0.0/);
  await t.rejects(handler.passed(task()), { code: 'step_failed' });
  t.same(calls, []);
});

t.test('a refusal of the script, or an unfinished upgrade, fails the task', async (t) => {
  await t.rejects(agent('1.0.0', undefined, 'refused').handler.work(task()), /Nothing was installed/);
  await t.rejects(agent('1.0.0', 'rolling-back').handler.prepare(task({ id: 'b' })), {
    code: 'conflict',
  });
});

t.test('the new agent starts a rollback, and the old one ends it', async (t) => {
  const order = { action: 'roll-back', version: '1.0.0' } as const;
  const { handler, calls } = agent('2.0.0', 'upgraded', 'rolling-back');
  await t.rejects(handler.work(task(order, AbortSignal.abort())), { name: 'AbortError' });
  t.same(calls, ['roll back']);
  t.equal(await agent('1.0.0', 'rolled-back').handler.work(task(order)), 'returned to version 1.0.0');
});
