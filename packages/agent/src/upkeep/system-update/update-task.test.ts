import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { TaskContext } from '../maintenance/task-handler.js';
import type { HostSystem } from './host-system.js';
import { managesHost } from './systemd-host.js';
import { UpdateTask } from './update-task.js';
import { UpdateWatch } from './update-watch.js';

/** A host with a security update for its kernel. Asking for a reboot ends the task's call. */
function scene(params: TaskContext['params'] = {}) {
  const host = { boot: 'first', security: ['linux'], reason: '', calls: [] as string[] };
  const system: HostSystem = {
    refresh: async () => void host.calls.push('refresh'),
    pending: async () => ({ security: host.security, other: ['vim'], pinned: [], unfinished: [] }),
    download: async (names) => void host.calls.push(`download ${names}`),
    async install(names) {
      host.calls.push(`install ${names}`);
      Object.assign(host, { security: [], reason: 'new kernel' });
    },
    rebootReason: async () => host.reason,
    bootId: () => host.boot,
    reboot: () => Promise.reject(new Error('reboot')),
  };
  const saved: Record<string, string> = {};
  const context: TaskContext = {
    id: '1',
    params,
    signal: new AbortController().signal,
    saved: (name) => saved[name],
    save: async (values) => void Object.assign(saved, values),
    progress: () => undefined,
    output: () => undefined,
  };
  const watch = new UpdateWatch(system, systemClock, () => undefined);
  return { host, system, context, watch, task: new UpdateTask(system, watch) };
}

t.test("a restart of the agent isn't taken for the reboot, and a host reboots only once", async (t) => {
  const { host, context, task } = scene();
  await task.prepare(context);
  await t.rejects(task.work(context), { message: 'reboot' });
  await t.rejects(task.work(context), { message: 'reboot' });
  host.boot = 'second';
  t.equal(await task.work(context), 'installed linux; rebooted');
  t.same(host.calls, ['refresh', 'download linux', 'install linux']);
});

t.test('without reboots, the need for one is reported, and is no reason to drain again', async (t) => {
  const { context, task, watch } = scene({ reboot: 'never' });
  t.equal(await task.work(context), 'installed linux');
  t.match(watch.report(), { security: 0, other: 1, reboot: 'new kernel' });
  t.same(await task.prepare(context), { unchanged: 'nothing to install' });
});

t.test('a failed check is reported beside the updates that are known', async (t) => {
  const { system, watch } = scene();
  system.refresh = () => Promise.reject(new Error('no network'));
  await watch.check(7);
  t.match(watch.report(), { security: 1, error: 'no network', request: 7 });
});

t.test('regular checks start late, wait for other work, and can be turned off', async (t) => {
  const { host, system } = scene();
  const minutes: number[] = [];
  const sleep = async (ms: number): Promise<void> => {
    if (minutes.push(ms / 60_000) === 3) watch.stop();
  };
  const watch = new UpdateWatch(system, { ...systemClock, sleep }, () => undefined);
  await watch.run(0, () => false);
  await watch.run(86_400_000, () => minutes.length === 1);
  t.ok(Number(minutes[0]) >= 15);
  t.same([minutes.slice(1), host.calls], [[15, 1440], ['refresh']]);
});

t.test("an agent that isn't the host's service leaves its packages alone", async (t) => {
  t.equal(managesHost('apt-get'), false);
});
