import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import t, { type Test } from 'tap';
import { MemoryGuard } from './memory-guard.js';
import type { RunningService } from './ranking.js';
import { readStopNote, stopNotesDirectory } from './stop-notes.js';

const mebibyte = 2 ** 20;
const [minute, day] = [60_000, 86_400_000];
const services: RunningService[] = [
  { kind: 'sql-database', unit: 'postgresql-db.service', helpers: ['postgresql-db-etcd.service'] },
  { kind: 'load-balancer', unit: 'haproxy', helpers: [] },
  { kind: 'gateway', unit: 'krakend.service', helpers: [] },
  { kind: 'application', unit: 'shoal-app-shop.service', helpers: ['shoal-proxy-shop_db.service'] },
  { kind: 'application', unit: 'own-app.service', helpers: [] },
  { kind: 'other', unit: 'unknown.service', helpers: [] },
];

/** The kernel's files on a host with 4,000 MiB, of which the guard keeps 160 free. Each unit has one process. */
function createHost(t: Test, version: 'v1' | 'v2' = 'v2') {
  const root = t.testdir();
  const slice = `sys/fs/cgroup/${version === 'v1' ? 'memory/' : ''}system.slice`;
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  if (version === 'v2') write('sys/fs/cgroup/cgroup.controllers', 'cpu memory\n');
  const units: string[] = [];
  const sizes = new Map<string, number>();
  const killed: string[] = [];
  const pidOf = (unit: string): number => 100 + units.indexOf(unit);
  let now = 0;
  const guard = new MemoryGuard({
    root,
    services: () => services,
    kill: (pid) => void killed.push(units[pid - 100] ?? `process ${pid}`),
    clock: { elapsed: () => now },
    logger: { warn() {} },
  });
  return {
    guard,
    killed,
    read,
    write,
    slice,
    /** Some time later, these units use this many MiB; null: it has ended. Returns the guard's pause. */
    after(ms: number, changes: Record<string, number | null>, swapFree = 0): number {
      for (const [unit, size] of Object.entries(changes)) {
        const folder = `${slice}/${unit}.service`;
        if (!units.includes(unit)) write(`proc/${99 + units.push(unit)}/oom_score_adj`, '0\n');
        sizes.set(unit, size ?? 0);
        const stat = `${version === 'v1' ? 'rss 0\ntotal_rss' : 'file 999999999\nanon'} ${(size ?? 0) * mebibyte}\n`;
        write(`${folder}/memory.stat`, stat);
        write(`${folder}/cgroup.procs`, `${pidOf(unit)}\n`);
        if (size === null) rmSync(join(root, folder), { recursive: true });
      }
      const free = 4000 - [...sizes.values()].reduce((sum, size) => sum + size, 0);
      const lines = { MemTotal: 4000, MemAvailable: free, SwapTotal: swapFree, SwapFree: swapFree };
      write(
        'proc/meminfo',
        Object.entries(lines)
          .map(([name, size]) => `${name}:   ${size * 1024} kB\n`)
          .join(''),
      );
      now += ms;
      return guard.look();
    },
    score: (unit: string) => Number(read(`proc/${pidOf(unit)}/oom_score_adj`)),
    note: (unit: string) => readStopNote(join(root, stopNotesDirectory), unit),
  };
}

for (const version of ['v1', 'v2'] as const) {
  t.test(`the application that grew is stopped, not a larger one (cgroups ${version})`, async (t) => {
    const host = createHost(t, version);
    host.after(0, { 'postgresql-db': 1200, 'shoal-app-shop': 2000, 'shoal-app-leaks': 50 });
    host.after(minute, { 'shoal-app-leaks': 600 });
    t.same(host.killed, [], 'not while there is room');
    t.same([host.score('shoal-app-leaks'), host.score('shoal-app-shop')], [999, 0]);
    host.after(minute, { 'shoal-app-leaks': 700 });
    t.same(host.killed, ['shoal-app-leaks']);
    t.match(host.note('shoal-app-leaks'), 'the node ran out of memory, and it had grown most, to 700.0 MiB');
    host.after(1000, { 'shoal-app-leaks': 50 });
    t.same([host.killed.length, host.score('shoal-app-leaks')], [1, 0]);
  });
}

t.test('a slow leak is blamed, not a neighbor that warmed up long ago and has just restarted', async (t) => {
  const host = createHost(t);
  host.after(0, { 'shoal-app-shop': 100, 'shoal-app-leaks': 100 });
  for (let days = 0; days < 28; days++)
    host.after(day, { 'shoal-app-shop': 2300, 'shoal-app-leaks': 100 + days * 50 });
  host.after(2000, { 'shoal-app-shop': null });
  host.after(2000, { 'shoal-app-shop': 2400 });
  t.same(host.killed, ['shoal-app-leaks']);
});

for (const unit of ['shoal-task-shop_report', 'shoal-surge-shop', 'shoal-prepare-shop', 'own-app']) {
  t.test(`${unit} is stopped if it doesn't fit, and what was running stays`, async (t) => {
    const host = createHost(t);
    host.after(0, { 'shoal-app-shop': 3000 });
    host.after(5000, { [unit]: 900 });
    t.same(host.killed, [unit]);
  });
}

t.test("only a container's own processes are killed", async (t) => {
  const host = createHost(t);
  host.after(0, { 'shoal-container-web': 10 });
  host.write(`${host.slice}/shoal-container-web.service/runtime/cgroup.procs`, '7\n');
  host.write(`${host.slice}/shoal-container-web.service/libpod-payload-a/inner/cgroup.procs`, '8\n0\n');
  host.after(5000, { 'shoal-container-web': 3900 });
  t.same(host.killed, ['process 8']);
});

t.test('databases, load balancers, proxies and Shoal are protected, also if they grew', async (t) => {
  const host = createHost(t);
  const kept = ['postgresql-db', 'postgresql-db-etcd', 'haproxy', 'krakend', 'shoal-proxy-shop_db'];
  const all = [...kept, 'shoal-agent', 'shoal-controller', 'shoal-app-shop', 'unknown', 'ssh'];
  host.after(0, Object.fromEntries(all.map((unit) => [unit, 10])));
  host.after(minute, { 'postgresql-db': 3800 });
  t.same(all.map(host.score), [...Array(7).fill(-500), 0, 0, 0]);
  t.same(host.killed, []);
  host.after(minute, { 'postgresql-db': 3600, 'shoal-app-shop': 250 });
  t.same(host.killed, ['shoal-app-shop']);
});

for (const unit of ['krakend', 'unknown', 'cron']) {
  t.test(`no application is blamed for the leak of ${unit}, which is left to the kernel`, async (t) => {
    const host = createHost(t);
    host.after(0, { [unit]: 10, 'shoal-app-shop': 100 });
    host.after(minute, { [unit]: 3600, 'shoal-app-shop': 350 });
    t.same([host.killed, host.score(unit), host.score('shoal-app-shop')], [[], 0, 0]);
  });
}

t.test(
  'nothing is stopped on a host that is full but steady, or has swap space or a cache of ZFS',
  async (t) => {
    const host = createHost(t);
    host.after(0, { 'shoal-app-shop': 3900 });
    host.after(minute, { 'shoal-app-shop': 3950 });
    host.after(day, { 'shoal-app-shop': 100 }, 1000);
    host.after(minute, { 'shoal-app-shop': 3950 }, 1000);
    host.write(
      'proc/spl/kstat/zfs/arcstats',
      `c_min     4    ${mebibyte}\nsize      4    ${500 * mebibyte}\n`,
    );
    host.after(minute, {});
    t.same(host.killed, []);
  },
);

t.test(
  "a host that is a container has its cgroup's limit, of which the file cache is available",
  async (t) => {
    const host = createHost(t);
    const use = (own: number, cache: number) => {
      host.write('sys/fs/cgroup/memory.current', `${(own + cache) * mebibyte}\n`);
      host.write('sys/fs/cgroup/memory.stat', `inactive_file ${cache * mebibyte}\n`);
      host.after(minute, { 'shoal-app-shop': own });
    };
    host.write('sys/fs/cgroup/memory.max', `${1000 * mebibyte}\n`);
    use(100, 0);
    use(500, 500);
    t.same(host.killed, []);
    use(950, 50);
    t.same(host.killed, ['shoal-app-shop']);
  },
);

t.test('a score that a unit has chosen stays, and a stopping agent removes its mark', async (t) => {
  const host = createHost(t);
  host.after(0, { haproxy: 10, 'postgresql-db': 10, 'shoal-app-shop': 10 });
  host.write('proc/7/oom_score_adj', '-1000\n');
  host.write(`${host.slice}/haproxy.service/cgroup.procs`, '7\n');
  host.after(minute, { 'shoal-app-shop': 1000 });
  host.guard.stop();
  t.same([host.score('postgresql-db'), host.score('shoal-app-shop')], [-500, 0]);
  t.equal(host.read('proc/7/oom_score_adj'), '-1000\n');
});

t.test('the less memory is left, the sooner the guard looks again', async (t) => {
  const host = createHost(t);
  t.equal(host.after(0, { haproxy: 3800 }), 10_000, 'unless there is no application');
  t.equal(host.after(minute, { haproxy: 30, 'shoal-app-shop': 10 }), 1900);
  t.equal(host.after(minute, { 'shoal-app-shop': 3800 }), 50);
});
