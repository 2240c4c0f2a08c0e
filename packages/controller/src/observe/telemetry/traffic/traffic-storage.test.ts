import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import type { TrafficView } from '@shoal/common';
import t from 'tap';
import { realDisk } from '../segment-writer.js';
import {
  dayMs,
  hourMs,
  minuteMs,
  openTraffic,
  sampleOf,
  start,
  type TestRequest,
  times,
} from './traffic.test.support.js';
import type { OpenTrafficStorage } from './traffic-storage.js';

/** Requests by group. */
function requestsOf({ groups }: TrafficView): Record<string, number> {
  return Object.fromEntries(groups.map(({ name, total }) => [name, total.requests]));
}

t.test('traffic of all nodes is added up and divided', async (t) => {
  const clock = { now: start + 35_000 };
  const storage = await openTraffic(t, t.testdir({}), clock);
  const latencies = { b1: 0.002, b2: 0.05, p1: 1.3 };
  for (const [node, seconds] of Object.entries(latencies)) {
    const requests: TestRequest[] = [
      ...times(90, { seconds, route: '/orders/{id}', backend: '10.0.0.1:80', client: '192.0.2.0/24' }),
      ...times(10, { seconds, route: '/login', backend: '10.0.0.2:80', failed: true }),
    ];
    await storage.append(node, 's', [sampleOf(1, clock.now, 'web', requests)]);
  }
  await storage.append('b1', 's', [sampleOf(2, clock.now, 'auth', times(5))]);
  t.strictSame(requestsOf(await storage.query({})), { web: 300, auth: 5 }, 'by service');
  t.strictSame(requestsOf(await storage.query({ by: 'all' })), { '': 305 });
  t.strictSame(requestsOf(await storage.query({ by: 'node' })), { b1: 105, b2: 100, p1: 100 });
  t.strictSame(requestsOf(await storage.query({ by: 'route' })), { '/orders/{id}': 270, '/login': 30 });
  t.strictSame(requestsOf(await storage.query({ by: 'client', service: 'web' })), { '192.0.2.0/24': 270 });
  t.strictSame(requestsOf(await storage.query({ by: 'node', site: 'berlin' })), { b1: 105, b2: 100 });
  t.strictSame(requestsOf(await storage.query({ by: 'backend', site: 'paris, rue / 1' })), {
    '10.0.0.1:80': 90,
    '10.0.0.2:80': 10,
  });
  t.strictSame(requestsOf(await storage.query({ by: 'route', node: 'b2' })), {
    '/orders/{id}': 90,
    '/login': 10,
  });
  t.strictSame(requestsOf(await storage.query({ by: 'node', node: 'b2' })), { b2: 100 });
  t.strictSame(requestsOf(await storage.query({ node: 'b2', site: 'elsewhere' })), {});
  t.strictSame(requestsOf(await storage.query({ node: '../b2' })), {}, 'an unknown node');
  const [web] = (await storage.query({ service: 'web' })).groups;
  t.match(web?.total, { requests: 300, errors: 30, errorRate: 0.1, refused: 0 });
  const { p50 = 0, p99 = 0 } = web?.total ?? {};
  t.ok(Math.abs((p50 ?? 0) / 0.05 - 1) <= 0.02, 'the median of all requests, not of the nodes');
  t.ok(Math.abs((p99 ?? 0) / 1.3 - 1) <= 0.02);
});

t.test('a chart shows each step, and the groups with most requests', async (t) => {
  const clock = { now: start };
  const storage = await openTraffic(t, t.testdir({}), clock);
  for (let second = 0; second < 120; second += 10) {
    clock.now = start + second * 1000 + 9999;
    const requests = [...'abcdef'].flatMap((name, index) => times(10 * (index + 1), { route: `/${name}` }));
    await storage.append('b1', 's', [sampleOf(second + 1, clock.now, 'web', requests)]);
  }
  const view = await storage.query({ by: 'route', since: clock.now - minuteMs, points: 6, limit: 2 });
  t.strictSame(
    view.groups.map(({ name }) => name),
    ['/f', '/e', 'other'],
  );
  t.equal(view.stepMs, 10_000);
  t.strictSame(
    view.groups[0]?.points.map(({ at, perSecond }) => [at, Math.round(perSecond)]),
    Array.from({ length: 6 }, (_, index) => [start + minuteMs + index * 10_000, 6]),
  );
  t.equal(view.groups[2]?.total.requests, 6 * 100);
  const quiet = await storage.query({ by: 'all', since: start - hourMs, until: start - minuteMs });
  t.ok((quiet.groups[0]?.points.length ?? 0) > 50, 'steps without requests are included');
  t.match(quiet.groups[0]?.total, { requests: 0, errorRate: null, p50: null });
});

/** One request a minute on each of two nodes. */
async function fill(storage: OpenTrafficStorage, clock: { now: number }, days: number): Promise<void> {
  for (let minute = 0; minute < days * 1440; minute += 60) {
    clock.now = start + (minute + 60) * minuteMs;
    for (const node of ['b1', 'p1']) {
      const samples = Array.from({ length: 60 }, (_, index) =>
        sampleOf(minute + index + 1, start + (minute + index) * minuteMs, 'web', times(1, { route: '/' })),
      );
      await storage.append(node, 's', samples);
    }
    await storage.maintain();
  }
}

t.test('every period finds the same requests, also after a restart and after a crash', async (t) => {
  const dir = t.testdir({ data: {} });
  const clock = { now: start };
  const storage = await openTraffic(t, join(dir, 'data'), clock);
  await fill(storage, clock, 4);
  const ranges = [15 * minuteMs, 3 * hourMs, dayMs, 3 * dayMs, 4 * dayMs];
  const counts = async (of: OpenTrafficStorage): Promise<number[]> => {
    const found: number[] = [];
    for (const range of ranges) {
      // Whole days, so that all steps are complete.
      const until = Math.floor(clock.now / dayMs) * dayMs;
      const view = await of.query({ by: 'route', since: until - range, until });
      found.push(view.groups[0]?.total.requests ?? 0);
    }
    return found;
  };
  const expected = ranges.map((range) => Math.min((2 * range) / minuteMs, 2 * (4 * 1440 - 480)));
  // The last range begins before the first request: it has 16 hours of the first day.
  expected[4] = 2 * (3 * 1440 + 960);
  t.strictSame(await counts(storage), expected);
  await cp(join(dir, 'data'), join(dir, 'crashed'), { recursive: true });
  const crashed = await openTraffic(t, join(dir, 'crashed'), clock);
  t.strictSame(await counts(crashed), expected, 'after a crash');
  t.strictSame(
    requestsOf(await crashed.query({ by: 'node', since: start, until: clock.now })),
    requestsOf(await storage.query({ by: 'node', since: start, until: clock.now })),
  );
  await storage.close();
  const again = await openTraffic(t, join(dir, 'data'), clock);
  t.strictSame(await counts(again), expected, 'after a restart');
  const repeated = sampleOf(4 * 1440, clock.now - minuteMs, 'web', times(1, { route: '/' }));
  await again.append('b1', 's', [repeated]);
  t.strictSame(await counts(again), expected, 'a repeated sample is dropped');
});

t.test('a crash at any time neither loses requests nor counts them twice', async (t) => {
  const dir = t.testdir({ now: {} });
  const clock = { now: start + 5000 };
  const storage = await openTraffic(t, join(dir, 'now'), clock);
  for (let index = 1; index <= 40; index += 1) {
    clock.now += 4 * minuteMs;
    await storage.append('b1', 's', [sampleOf(index, clock.now, 'web', times(index))]);
    await storage.maintain();
    if (index % 5 !== 0) continue;
    const copy = join(dir, String(index));
    await cp(join(dir, 'now'), copy, { recursive: true });
    const crashed = await openTraffic(t, copy, clock);
    const soFar = (index * (index + 1)) / 2;
    for (const query of [{ by: 'all' }, { by: 'all', node: 'b1' }, { by: 'node', points: 2 }] as const) {
      const view = await crashed.query({ since: start - dayMs, until: clock.now + dayMs, ...query });
      t.equal(view.groups[0]?.total.requests, soFar, `${index} ${JSON.stringify(query)}`);
    }
    await crashed.close();
  }
});

t.test('requests that arrive late count when they happened', async (t) => {
  const clock = { now: start + dayMs + 5000 };
  const storage = await openTraffic(t, t.testdir({}), clock);
  const old = start + 5 * minuteMs;
  await storage.append('b1', 's', [
    sampleOf(1, old, 'web', times(7)),
    sampleOf(2, start - 100 * dayMs, 'web', times(7)),
    sampleOf(3, clock.now + dayMs, 'web', times(2)),
  ]);
  const at = async (since: number, until: number) =>
    requestsOf(await storage.query({ by: 'all', since, until }));
  t.strictSame(await at(old - minuteMs, old + minuteMs), { '': 7 });
  t.strictSame(await at(clock.now - minuteMs, clock.now + 10_000), { '': 2 }, 'times in the future mean now');
});

t.test('the latest traffic of each node is in memory, with its backends', async (t) => {
  const clock = { now: start + 9999 };
  const storage = await openTraffic(t, t.testdir({}), clock);
  t.strictSame(storage.recent(minuteMs), []);
  for (let index = 0; index < 12; index += 1) {
    clock.now = start + index * 10_000 + 9999;
    const requests = times(100, { backend: '10.0.0.1:80', failed: index > 5 });
    await storage.append('b1', 's', [sampleOf(index + 1, clock.now, 'lb', requests)]);
  }
  const found = storage.recent(minuteMs);
  t.match(found, [
    { node: 'b1', service: 'lb', backend: null, figures: { errors: 600, errorRate: 1 } },
    { node: 'b1', service: 'lb', backend: '10.0.0.1:80', figures: { errors: 600 } },
  ]);
  t.equal(Math.round(found[0]?.figures.perSecond ?? 0), 10);
  clock.now += 2 * minuteMs;
  t.strictSame(storage.recent(minuteMs), [], 'the node has stopped');
});

t.test('recent errors are those of services with errors, in several periods', async (t) => {
  const clock = { now: start };
  const storage = await openTraffic(t, t.testdir({}), clock);
  for (let index = 0; index < 6; index += 1) {
    clock.now = start + index * 10_000 + 9999;
    const requests = times(100, { backend: '10.0.0.1:80', failed: index === 4 });
    await storage.append('b1', 's', [sampleOf(2 * index + 1, clock.now, 'lb', requests)]);
    await storage.append('b1', 's', [sampleOf(2 * index + 2, clock.now, 'auth', times(5))]);
  }
  const row = (requests: number, errors: number, backend: string | null = null) => ({
    node: 'b1',
    service: 'lb',
    backend,
    figures: { requests, errors },
  });
  t.strictSame(storage.recentErrors([10_000, 30_000]), [
    [row(100, 0), row(100, 0, '10.0.0.1:80')],
    [row(300, 100), row(300, 100, '10.0.0.1:80')],
  ]);
  t.strictSame(
    storage.recent(30_000, 'auth').map(({ service, figures }) => [service, figures.requests]),
    [['auth', 15]],
  );
});

t.test('the groups beyond the limit are added up exactly', async (t) => {
  const clock = { now: start + 5000 };
  const storage = await openTraffic(t, t.testdir({}), clock);
  // Requests without a route are in no group, so `other` isn't all of the rest.
  for (const [sequence, unnamed] of [0, 3].entries()) {
    const routes = [...'abcdef'].flatMap((name, index) =>
      times(10 * (index + 1), { route: `/${name}`, seconds: index === 0 ? 9 : 0.01 * (index + 1) }),
    );
    const requests = [...routes, ...times(unnamed, { seconds: 100 })];
    await storage.append('b1', 's', [sampleOf(sequence + 1, clock.now, 'web', requests)]);
    const { groups } = await storage.query({ by: 'route', limit: 4 });
    const other = groups.find(({ name }) => name === 'other')?.total;
    t.equal(other?.requests, 30 * (sequence + 1));
    t.ok(Math.abs((other?.p50 ?? 0) / 0.02 - 1) <= 0.02);
    t.ok(Math.abs((other?.p99 ?? 0) / 9 - 1) <= 0.02);
  }
});

t.test('if the disk fails, nothing is acknowledged, and a repeated sample is counted once', async (t) => {
  const clock = { now: start };
  const disk = { fails: false };
  const io = {
    write: (...args: Parameters<typeof realDisk.write>) => {
      if (disk.fails) throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
      return realDisk.write(...args);
    },
  };
  const storage = await openTraffic(t, t.testdir({}), clock, { io });
  const sample = sampleOf(1, start, 'web', times(3));
  disk.fails = true;
  await t.rejects(storage.append('b1', 's', [sample]), { code: 'resource_exhausted' });
  disk.fails = false;
  await storage.append('b1', 's', [sample]);
  const count = async () => requestsOf(await storage.query({ by: 'all', since: start - hourMs, points: 5 }));
  clock.now += 6 * minuteMs;
  disk.fails = true;
  await storage.maintain();
  t.strictSame(await count(), { '': 3 }, 'not written yet');
  disk.fails = false;
  clock.now += 6 * minuteMs;
  await storage.maintain();
  t.strictSame(await count(), { '': 3 });
});

t.test('old traffic is deleted', async (t) => {
  const clock = { now: start + 5000 };
  const storage = await openTraffic(t, t.testdir({}), clock, { retention: { ageMs: 2 * dayMs, bytes: 1e8 } });
  await storage.append('b1', 's', [sampleOf(1, start - minuteMs, 'web', times(3))]);
  t.ok(storage.bytes > 0);
  const query = { by: 'all', since: start - dayMs, until: start + dayMs } as const;
  t.strictSame(requestsOf(await storage.query(query)), { '': 3 });
  for (let day = 1; day < 20; day += 1) {
    clock.now = start + day * dayMs;
    await storage.maintain();
    await storage.retain();
  }
  t.equal(storage.bytes, 0);
  t.strictSame(requestsOf(await storage.query(query)), { '': 0 });
});

t.test('status classes are kept in slots, on disk and in the rest of the groups', async (t) => {
  const clock = { now: start + 5000 };
  const dir = t.testdir({});
  const first = await openTraffic(t, dir, clock);
  const requests = [
    ...times(50, { route: '/' }),
    ...times(1, { route: '/', status: 101 }),
    ...times(7, { route: '/old', status: 301 }),
    ...times(3, { route: '/gone', status: 404 }),
    ...times(2, { route: '/gone', failed: true }),
  ];
  for (const node of ['b1', 'p1']) await first.append(node, 's', [sampleOf(1, clock.now, 'web', requests)]);
  t.match(first.recent(minuteMs)[0], { figures: { statuses: { '2xx': 51, '3xx': 7, '4xx': 3 } } });
  const check = async (storage: OpenTrafficStorage, points: number, ms: number) => {
    const { groups } = await storage.query({ by: 'route', limit: 1, points, since: clock.now - ms });
    t.match(
      groups.map(({ total }) => total),
      [{ statuses: { '2xx': 102, '3xx': 0, '4xx': 0 } }, { statuses: { '2xx': 0, '3xx': 14, '4xx': 6 } }],
      `the last ${ms} ms`,
    );
  };
  await check(first, 90, minuteMs);
  await first.close();
  clock.now += hourMs;
  const second = await openTraffic(t, dir, clock);
  for (const ms of [2 * hourMs, 7 * dayMs, 80 * dayMs]) await check(second, 200, ms);
});

t.test(
  'requests of an agent that counts no status classes have none, and no more than there were',
  async (t) => {
    const clock = { now: start + 5000 };
    const storage = await openTraffic(t, t.testdir({}), clock);
    for (const [node, statusClasses] of Object.entries({ b1: [], b2: [0, 4, 0, 900] })) {
      const sample = sampleOf(1, clock.now, 'web', times(10));
      const traffic = sample.traffic.map((slot) => ({
        ...slot,
        counts: slot.counts.map((counts) => ({ ...counts, statusClasses })),
      }));
      await storage.append(node, 's', [{ ...sample, traffic }]);
    }
    const [old, wrong] = (await storage.query({ by: 'node' })).groups;
    t.notOk('statuses' in (old?.total ?? {}));
    t.match(wrong?.total, { requests: 10, statuses: { '2xx': 4, '3xx': 0, '4xx': 6 } });
  },
);
