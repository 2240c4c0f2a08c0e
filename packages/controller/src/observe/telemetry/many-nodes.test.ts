import { constants, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import t, { type Test } from 'tap';
import { journalsAtOnce } from './disk-semaphore.js';
import { sample, silent } from './fixtures.test.support.js';
import { realDisk } from './segment-writer.js';
import { StatRing } from './stat-ring.js';
import { type OpenStatStorage, openStatStorage, type StatStorageOptions } from './stat-storage.js';

const now = 2_000_000_000;
const nodes = Array.from({ length: 12 }, (_, index) => `web${index}`);

async function open(t: Test, dir: string, options: Partial<StatStorageOptions>): Promise<OpenStatStorage> {
  const retention = { ageMs: 1e12, bytes: 1e9 };
  const storage = await openStatStorage({ dir, retention, now: () => now, logger: silent, ...options });
  t.teardown(() => storage.close());
  return storage;
}

function openFilesIn(dir: string): string[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const path = readlinkSync(`/proc/self/fd/${fd}`);
      return path.startsWith(dir) ? path : [];
    } catch {
      // The listing's own descriptor is closed by now.
      return [];
    }
  });
}

t.test('journals keep no files open, and only a limited number write at once', async (t) => {
  const dir = t.testdir({});
  let syncing = 0;
  let most = 0;
  const write: typeof realDisk.write = async (...args) => {
    syncing += 1;
    most = Math.max(most, syncing);
    const written = await realDisk.write(...args);
    syncing -= 1;
    return written;
  };
  const storage = await open(t, dir, { io: { write } });
  const many = Array.from({ length: 3 * journalsAtOnce }, (_, index) => `web${index}`);
  for (const sequence of [1, 2]) {
    await Promise.all(
      many.map((node) => storage.append(node, 'a', [sample(sequence, now, { a: sequence })])),
    );
  }
  t.equal(storage.samples, 2 * many.length);
  t.ok(most <= journalsAtOnce, `${most} at once`);
  t.same(openFilesIn(dir), []);
});

t.test('a write to a journal returns only when it is on the disk', async (t) => {
  const flags: number[] = [];
  const write: typeof realDisk.write = (file, ...args) => {
    const [, octal = ''] = /^flags:\s+(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${file}`, 'utf8')) ?? [];
    flags.push(Number.parseInt(octal, 8) & constants.O_DSYNC);
    return realDisk.write(file, ...args);
  };
  const storage = await open(t, t.testdir({}), { io: { write } });
  await storage.append('web0', 'a', [sample(1, now, { a: 1 })]);
  t.same(flags, [constants.O_DSYNC]);
});

t.test('with many nodes, fewer samples stay in memory, and the others are still found', async (t) => {
  const storage = await open(t, t.testdir({}), { recentSamples: 8, recentSamplesInAll: 24 });
  const samples = [1, 2, 3, 4, 5, 6].map((index) => sample(index, now - 10 + index, { a: index }));
  for (const node of nodes) await storage.append(node, 'a', samples.slice(0, 5));
  await storage.append('web0', 'a', samples.slice(5));
  const valuesSince = async (since: number) => {
    const [series] = await storage.query({ node: 'web0', since, until: now, points: 1000 });
    return series?.points.map(([, value]) => value);
  };
  t.same(await valuesSince(now - 100), [1, 2, 3, 4, 5, 6]);
  t.same(await valuesSince(now - 5), [5, 6]);
});

t.test('a smaller ring has the newest samples, and knows that it lacks others', async (t) => {
  const ring = new StatRing(4);
  for (const at of [1, 2, 3]) ring.add({ at, values: at === 2 ? { b: at } : { a: at } }, 'spool', at);
  const small = ring.resized(2);
  const values: unknown[] = [];
  small.each(undefined, undefined, (...value) => values.push(value));
  t.same(values, [
    ['a', 3, 3],
    ['b', 2, 2],
  ]);
  t.same([small.overflowed, ring.resized(3).overflowed], [true, false]);
});

t.test('a ring keeps its samples as it grows, gets new metrics and wraps around', async (t) => {
  const ring = new StatRing(10);
  for (let at = 1; at <= 13; at += 1)
    ring.add({ at, values: at === 7 ? { late: 70 } : { a: at } }, 'spool', at);
  const values: number[] = [];
  ring.each(
    undefined,
    (_spool, sequence) => sequence === 12,
    (_metric, _at, value) => values.push(value),
  );
  t.same(values, [4, 5, 6, 8, 9, 10, 11, 13, 70]);
  t.equal(ring.earliest, 4);
});
