import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import t, { type Test } from 'tap';
import type { MetricValues } from '../host/host-sampler.js';
import { ContainerSampler } from './container-sampler.js';

const unit = 'shoal-container-web.service';
const web = [{ service: 'web', containerUnit: unit }];

interface State {
  readonly id?: string;
  readonly cpuSeconds?: number;
  /** All periods, and the throttled ones. */
  readonly periods?: readonly [number, number];
  readonly kills?: number;
}

/** cgroups v2, with the limits on the container. */
function v2({ id = 'a', cpuSeconds = 0, periods = [0, 0], kills = 0 }: State): Record<string, string> {
  const above = `system.slice/${unit}`;
  const own = `${above}/libpod-payload-${id}`;
  return {
    'cgroup.controllers': 'cpuset cpu io memory pids\n',
    [`${above}/cpu.max`]: 'max 100000\n',
    [`${above}/memory.current`]: '99000000\n',
    [`${above}/memory.max`]: 'max\n',
    [`${above}/pids.current`]: '8\n',
    [`${above}/pids.max`]: '4915\n',
    [`${above}/runtime/pids.current`]: '1\n',
    [`${above}/libpod-payload-0/pids.current`]: '0\n',
    [`${own}/cpu.max`]: '50000 100000\n',
    [`${own}/cpu.stat`]: `usage_usec ${cpuSeconds * 1e6}\nuser_usec 17\nsystem_usec 3\nnr_periods ${periods[0]}\nnr_throttled ${periods[1]}\nthrottled_usec 586033\n`,
    [`${own}/memory.current`]: '30000000\n',
    [`${own}/memory.max`]: '104857600\n',
    [`${own}/memory.stat`]:
      'anon 15000000\nfile 14000000\ninactive_anon 9\ninactive_file 10000000\nactive_file 4000000\n',
    [`${own}/memory.events`]: `low 0\nhigh 0\nmax 41\noom 7\noom_kill ${kills}\noom_group_kill 0\n`,
    [`${own}/pids.current`]: '7\n',
    [`${own}/pids.max`]: '64\n',
  };
}

/** cgroups v1, with the limits on the unit. */
function v1({ id = 'a', cpuSeconds = 0, periods = [0, 0], kills = 0 }: State): Record<string, string> {
  const above = `system.slice/${unit}`;
  const own = `${above}/libpod-payload-${id}`;
  return {
    [`cpu/${above}/cpu.cfs_quota_us`]: '50000\n',
    [`cpu/${above}/cpu.cfs_period_us`]: '100000\n',
    [`cpu/${above}/cpu.stat`]: `nr_periods ${periods[0]}\nnr_throttled ${periods[1]}\nthrottled_time 586033462\n`,
    [`cpu/${own}/cpu.cfs_quota_us`]: '-1\n',
    [`cpu/${own}/cpu.cfs_period_us`]: '100000\n',
    [`cpu/${own}/cpu.stat`]: 'nr_periods 0\nnr_throttled 0\nthrottled_time 0\n',
    [`cpuacct/${own}/cpuacct.usage`]: `${cpuSeconds * 1e9}\n`,
    [`memory/${above}/memory.usage_in_bytes`]: '30000000\n',
    [`memory/${above}/memory.limit_in_bytes`]: '104857600\n',
    [`memory/${above}/memory.stat`]: 'cache 0\ninactive_file 4096\ntotal_inactive_file 10000000\n',
    [`memory/${own}/memory.usage_in_bytes`]: '29000000\n',
    [`memory/${own}/memory.limit_in_bytes`]: '9223372036854771712\n',
    [`memory/${own}/memory.oom_control`]: `oom_kill_disable 0\nunder_oom 0\noom_kill ${kills}\n`,
    [`pids/${above}/pids.current`]: '7\n',
    [`pids/${above}/pids.max`]: '64\n',
    [`pids/${own}/pids.current`]: '6\n',
    [`pids/${own}/pids.max`]: '2048\n',
  };
}

/** A host that is sampled every ten seconds. */
function createHost(t: Test) {
  const proc = t.testdir();
  const cgroups = join(proc, 'cgroup');
  let now = 1_700_000_000_000;
  const journal: string[] = [];
  const commands: (readonly string[])[] = [];
  const sampler = new ContainerSampler({
    cgroups,
    proc,
    clock: { now: () => now, elapsed: () => now },
    run: async (command) => {
      commands.push(command);
      return { code: 0, signal: null, missing: false, timedOut: false, lines: journal };
    },
  });
  return {
    sampler,
    commands,
    logKilled: (invocation: string) =>
      journal.push(
        JSON.stringify({ UNIT: unit, INVOCATION_ID: invocation, __REALTIME_TIMESTAMP: `${now + 1}000` }),
      ),
    async sample(files: Record<string, string>, hostKills = 0): Promise<MetricValues> {
      now += 10_000;
      rmSync(cgroups, { recursive: true, force: true });
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(cgroups, name)), { recursive: true });
        writeFileSync(join(cgroups, name), text);
      }
      writeFileSync(join(proc, 'vmstat'), `pgfault 9\noom_kill ${hostKills}\n`);
      const values = Object.entries(await sampler.sample(web));
      return Object.fromEntries(
        values.map(([name, value]) => [name.replace('service.web.container.', ''), value]),
      );
    },
  };
}

for (const [version, files] of Object.entries({ v1, v2 })) {
  t.test(`usage and limits are read from cgroups ${version}`, async (t) => {
    const host = createHost(t);
    const levels = {
      cpu_limit_cores: 0.5,
      memory_bytes: 2e7,
      memory_limit_bytes: 104_857_600,
      processes: 7,
      processes_limit: 64,
    };
    t.strictSame(await host.sample(files({ cpuSeconds: 100, periods: [900, 5], kills: 1 }), 1), {
      ...levels,
      cpu_seconds_total: 0,
      oom_kills_total: 0,
    });
    t.strictSame(await host.sample(files({ cpuSeconds: 104, periods: [1000, 30], kills: 3 }), 3), {
      ...levels,
      cpu_cores: 0.4,
      cpu_throttled: 0.25,
      cpu_seconds_total: 4,
      oom_kills_total: 2,
    });
    t.same(host.commands, [], 'no program is started');
  });
}

t.test('totals go on across restarts, and are all that a stopped container has', async (t) => {
  const host = createHost(t);
  await host.sample(v2({ cpuSeconds: 1 }));
  await host.sample(v2({ cpuSeconds: 3, kills: 1 }));
  t.has(await host.sample(v2({ id: 'b', cpuSeconds: 5 })), { cpu_cores: 0.5, cpu_seconds_total: 7 });
  t.strictSame(await host.sample({}), { cpu_seconds_total: 7, oom_kills_total: 1 });
  t.has(await host.sample(v2({ id: 'c', cpuSeconds: 1, kills: 1 })), {
    cpu_seconds_total: 8,
    oom_kills_total: 2,
  });
});

t.test('limits that are not set and controllers that are off give no metrics', async (t) => {
  const host = createHost(t);
  const files = Object.entries(v2({})).filter(([name]) => !/(memory\.\w+|\.max)$/.test(name));
  await host.sample(Object.fromEntries(files));
  t.strictSame(await host.sample(Object.fromEntries(files)), {
    cpu_cores: 0,
    cpu_seconds_total: 0,
    oom_kills_total: 0,
    processes: 7,
  });
});

t.test('a kill that ends the container counts once, also if it is logged late or twice', async (t) => {
  const host = createHost(t);
  await host.sample(v2({}));
  t.has(await host.sample({}, 1), { oom_kills_total: 0 });
  host.logKilled('a');
  t.has(await host.sample(v2({ id: 'b' }), 1), { oom_kills_total: 1 });
  host.logKilled('b');
  host.logKilled('b');
  t.has(await host.sample(v2({ id: 'c' }), 3), { oom_kills_total: 2 });
  t.has(await host.sample(v2({ id: 'c' }), 3), { oom_kills_total: 2 });
});

t.test("kill -9 and the kills of other programs don't count", async (t) => {
  const host = createHost(t);
  await host.sample(v2({}));
  host.logKilled('a');
  t.has(await host.sample(v2({ id: 'b' })), { oom_kills_total: 0 });
  for (let round = 0; round < 8; round++)
    t.has(await host.sample(v2({ id: 'b' }), 1), { oom_kills_total: 0 });
  t.equal(host.commands.length, 4, 'the journal is read for half a minute');
});

t.test('other services have no such metrics', async (t) => {
  t.strictSame(await createHost(t).sampler.sample([{ service: 'web' }]), {});
});
