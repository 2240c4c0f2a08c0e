import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import t, { type Test } from 'tap';
import { serviceTask } from '../maintenance/service-task.js';
import type { TaskContext } from '../maintenance/task-handler.js';
import { RestartWatch, type RestartWatchDeps } from './restart-watch.js';

const [policy, config] = ['usr/sbin/policy-rc.d', 'etc/needrestart/conf.d/shoal.conf'];
const library = '/usr/lib/libssl.so.3';
const web = { name: 'web', supervised: true, process: { unit: 'web' }, units: ['proxy@a.service'] };

/** A host whose unit web has the main process 1. */
async function scene(t: Test) {
  const root = t.testdir();
  const path = (name: string) => join(root, name);
  const write = (name: string, text = '') => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text);
  };
  const runs = (pid: number, unit: string, deleted = '', rights = 'r-xp') => {
    write(`proc/${pid}/cgroup`, `0::/system.slice/${unit}.service\n`);
    write(`proc/${pid}/maps`, deleted && `7f00-7f01 ${rights} 00000000 fe:01 77      ${deleted} (deleted)\n`);
  };
  for (const name of [library, 'usr/sbin/invoke-rc.d', config, 'var/lib/dpkg/status']) write(name);
  runs(1, 'web');
  const host = { now: 0, scans: 0, services: [web] as ReturnType<RestartWatchDeps['services']> };
  const watch = new RestartWatch({
    root,
    services: () => host.services,
    show: async () => {
      host.scans++;
      return { mainPid: 1, canReload: true };
    },
    changed: () => undefined,
    clock: { elapsed: () => host.now },
    logger: { warn: (details: unknown) => t.fail('a warning', { details }) },
  });
  const later = async () => {
    host.now += 60_000;
    await watch.look();
    return watch.pending.get('web');
  };
  const install = async (at = Date.now() + 1000 + host.now) => {
    utimesSync(path('var/lib/dpkg/status'), at / 1000, at / 1000);
    t.equal(await later(), undefined, 'nothing is reported until packages have settled');
    return later();
  };
  await install();
  return { host, watch, path, write, runs, later, install };
}

t.test('processes are only read after packages have changed, or while a restart is pending', async (t) => {
  const { host, runs, later, install } = await scene(t);
  runs(2, 'web', library);
  await later();
  t.equal(host.scans, 1);
  t.same(await install(), { reason: 'libssl.so.3 was updated', reloadSuffices: false, helpers: [] });
  runs(2, 'web');
  t.equal(await later(), undefined);
});

t.test(
  'a library is found by its temporary or its former name, also in another unit of the service',
  async (t) => {
    const { runs, install } = await scene(t);
    for (const ending of ['.dpkg-new', ';65a1b2c3', '.0.7']) {
      runs(2, 'proxy@a', library + ending);
      t.match(await install(), { reason: 'libssl.so.3 was updated', helpers: ['proxy@a.service'] });
    }
  },
);

t.test('other deleted files need no restart', async (t) => {
  const { host, runs, write, install } = await scene(t);
  write('tmp/jna.so');
  runs(2, 'web', '/tmp/jna.so');
  runs(3, 'web', '/usr/lib/libremoved.so.1');
  runs(4, 'web', library, 'r--p');
  runs(5, 'other', library);
  runs(6, 'guest.scope/system.slice/web', library);
  t.equal(await install(), undefined);
  runs(1, 'web', library);
  t.equal(await install(1000), undefined, 'no package has replaced it');
  host.services = [{ ...web, process: { unit: 'web', container: 'web' } }];
  t.equal(await install(), undefined, 'a container');
});

t.test("a reload suffices for HAProxy, whose old workers don't count", async (t) => {
  const { runs, write, install, later } = await scene(t);
  write('proc/1/comm', 'haproxy\n');
  for (const pid of [1, 2]) runs(pid, 'web', library);
  t.match(await install(), { reloadSuffices: true });
  runs(1, 'web');
  t.equal(await later(), undefined);
});

t.test('a restart that a package was denied is pending while that process runs', async (t) => {
  const { write, install, later } = await scene(t);
  write('run/shoal-restarts/web.service', '1\n');
  t.match(await install(), { reason: 'a package asked for it' });
  write('run/shoal-restarts/web.service', '9\n');
  t.equal(await later(), undefined);
});

t.test("the guards follow the services, and leave a host's own policy alone", async (t) => {
  const { host, watch, path, write, later } = await scene(t);
  const env = { ...process.env, DPKG_MAINTSCRIPT_PACKAGE: 'web' };
  const ask = (words: string) => spawnSync('sh', [path(policy), ...words.split(' ')], { env }).status;
  t.same(['--quiet web start 5', 'proxy@a.service start', 'other (start)'].map(ask), [101, 101, 101]);
  t.same(['web reload', 'web status', 'web2 restart'].map(ask), [0, 0, 0]);
  t.match(readFileSync(path(config), 'utf8'), String.raw`{qr(^proxy\@a\.service$)} = 0;`);
  const present = () => [policy, config].filter((name) => existsSync(path(name)));
  host.services = undefined;
  await later();
  t.same(present(), [policy, config], 'they stay if the state is lost');
  host.services = [];
  await later();
  t.same(present(), []);
  write(policy, 'exit 0');
  host.services = [web];
  await later();
  t.same([watch.hasForeignPolicy, readFileSync(path(policy), 'utf8')], [true, 'exit 0']);
});

t.test("an automatic restart is left out if it is needless, and fails if it doesn't help", async (t) => {
  const { watch, runs, install } = await scene(t);
  const commands = { needless: async () => undefined, run: async () => undefined };
  const handler = serviceTask(commands, watch, { sleep: async () => undefined });
  const params = { service: 'web', command: 'restart', automatic: 'true' };
  const task = { params, progress: () => undefined } as unknown as TaskContext;
  t.same(await handler.prepare(task), { unchanged: 'no restart is pending now' });
  runs(1, 'web', library);
  await install();
  await t.rejects(handler.work(task), /still runs old code/);
});
