import t from 'tap';
import { logRecords, silent } from './fixtures.test.support.js';
import { openLogStorage } from './log-storage.js';

t.test('after an interruption, a follower gets what has arrived since, in that order', async (t) => {
  const clock = { now: 5_000_000 };
  const options = {
    dir: t.testdir({}),
    retention: { ageMs: 1e12, bytes: 1e9 },
    now: () => clock.now,
    logger: silent,
    segmentBytes: 500,
  };
  const before = await openLogStorage(options);
  await before.append('web1', 'a', logRecords(1, 20));
  clock.now += 60_000;
  await before.append('web2', 'a', logRecords(1, 3, { service: 'cache' }));
  clock.now += 1000;
  // Older lines, which waited on the node.
  await before.append('web1', 'a', logRecords(21, 40, { startAt: 0 }));
  await before.close();
  const storage = await openLogStorage(options);
  t.teardown(() => storage.close());
  const abort = new AbortController();
  t.teardown(() => abort.abort());
  const follow = async (count: number, query: Parameters<typeof storage.follow>[0]): Promise<string[]> => {
    const found: string[] = [];
    for await (const { node, line } of storage.follow(query, abort.signal)) {
      found.push(`${node} ${line}`);
      // Stored while the existing lines are read.
      if (found.length === 1) await storage.append('web3', 'a', logRecords(1, 2));
      if (found.length === count) break;
    }
    return found;
  };
  const lines = (node: string, from: number, to: number): string[] =>
    logRecords(from, to).map(({ line }) => `${node} ${line}`);
  t.strictSame(await follow(25, { arrivedWithin: 10_000 }), [
    ...lines('web2', 1, 3),
    ...lines('web1', 21, 40),
    ...lines('web3', 1, 2),
  ]);
  t.strictSame(await follow(2, { arrivedWithin: 10_000, service: 'web', grep: 'line [34]0' }), [
    'web1 line 30',
    'web1 line 40',
  ]);
});
