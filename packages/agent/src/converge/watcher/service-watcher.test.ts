import t, { type Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { ConvergeListener } from '../context/listener.js';
import type { ServiceInForce } from '../model/state.js';
import { ServiceWatcher } from './service-watcher.js';

const lb = { name: 'lb', supervised: true, health: null, process: {} } as ServiceInForce;

/** `reportAt`: what the watcher reports about lb, once the supervisor has counted that many restarts. */
function watcherFor(t: Test) {
  let restarts = 0;
  const status = async () => ({
    state: 'running',
    detail: '',
    startedAt: 1,
    pid: 7,
    restarts,
    exit: 'code 1',
  });
  const watcher = new ServiceWatcher({
    revive: async () => {},
    supervisor: { status } as unknown as Supervisor,
    probe: async () => ({ healthy: true, detail: '' }),
    clock: systemClock,
    listener: { reportChanged: () => {} } as ConvergeListener,
  });
  t.teardown(() => watcher.stop());
  const reportAt = async (count: number) => {
    restarts = count;
    await watcher.watch([lb]);
    return watcher.statuses().map((one) => [one.restarts, one.exit])[0];
  };
  return { watcher, reportAt };
}

t.test("restarts before a new service is in force aren't crashes, but later ones are", async (t) => {
  const { watcher, reportAt } = watcherFor(t);
  watcher.changing('lb');
  t.strictSame(await reportAt(4), [0, undefined]);
  t.strictSame(await reportAt(5), [1, 'code 1']);
  watcher.changing('lb');
  t.strictSame(await reportAt(6), [2, 'code 1'], 'also during its next change');
  t.strictSame(await reportAt(1), [1, 'code 1'], 'and after systemd has reset its count');
});

t.test('all restarts count for a service that was in force when the agent started', async (t) => {
  t.strictSame(await watcherFor(t).reportAt(1), [1, 'code 1']);
});
