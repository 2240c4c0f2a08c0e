import { readFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import type { LogLine, LogRecord__Output } from '@shoal/common';
import t from 'tap';
import { logBlock, logRecords } from './fixtures.test.support.js';
import type { OpenLogStorage } from './log-storage.js';
import type { LogQuery, ReceivedBlock } from './storage.js';
import { allLines, filesIn, now, openLogs } from './storage.test.support.js';

/** 1,000 of them stay whole in a pack. Three have the same time. */
function requests(from: number, to: number, of: Partial<LogRecord__Output> = {}): LogRecord__Output[] {
  return logRecords(from, to).map((record) => ({
    ...record,
    atMs: 1_000_000 + Math.floor(record.sequence / 3),
    parser: 'json',
    line: JSON.stringify({
      path: `/🐟/n${record.sequence}`,
      status: record.sequence % 50 ? 200 : 502,
      pad: 'é'.repeat(30),
    }),
    ...of,
  }));
}

const queries: LogQuery[] = [
  {},
  { search: 'n1234' },
  { search: 'status=502' },
  { search: 'priority=notice' },
  { grep: 'n\\d+77' },
  { source: 'error' },
  { since: 1_000_100, until: 1_000_500 },
  { skip: { 'web1 a': [[200, 1500]] } },
];

async function answersOf(storage: OpenLogStorage): Promise<string> {
  const answers: unknown[] = [storage.held()];
  for (const query of queries)
    answers.push(
      await allLines(storage, query),
      await storage.histogram({ since: 999_000, until: 1_002_000, ...query }),
    );
  for await (const { lines } of storage.arrived({}, 0)) answers.push(...lines);
  return JSON.stringify(answers);
}

t.test('blocks give the same answers as single records, before and after packing', async (t) => {
  const runs = [
    requests(12, 1100),
    requests(1103, 2200, { fields: { priority: 'notice' } }),
    requests(2201, 2210, { source: 'error', line: '' }),
    requests(2211, 2212, { line: 'x'.repeat(70_000), atMs: now * 2 }),
    requests(2213, 2300),
  ];
  const single = [11, 1101, 1102, 2301].flatMap((at) => requests(at, at, { source: 'error', line: 'a\nb' }));
  const dir = t.testdir({});
  const plain = await openLogs(t, join(dir, 'plain'), { isShared: true });
  await plain.append(
    'web1',
    'a',
    [...single, ...runs.flat()].sort((a, b) => a.sequence - b.sequence),
  );
  const expected = await answersOf(plain);
  let time = now;
  const storage = await openLogs(t, join(dir, 'blocks'), { isShared: true, now: () => time });
  const blocks = runs.map(logBlock);
  t.equal(await storage.append('web1', 'a', single, blocks), 2301);
  t.ok((await answersOf(storage)) === expected, 'in the journal');
  time += 2 * 86_400_000;
  await storage.retain();
  t.ok((await answersOf(storage)) === expected, 'in the pack');
  const pack = readFileSync(join(dir, filesIn(dir, '.pack')[0] ?? ''));
  t.same(
    blocks.map(({ text }) => pack.includes(text)),
    [true, true, false, true, false],
    'large blocks keep their bytes',
  );
});

t.test('overlapping blocks are stored and followed once, also after a torn write', async (t) => {
  const dir = t.testdir({});
  const storage = await openLogs(t, dir);
  await storage.append('web1', 'a', requests(1, 10));
  const follower = storage.follow({}, new AbortController().signal)[Symbol.asyncIterator]();
  const followed: LogLine[] = [(await follower.next()).value];
  const blocks = [requests(5, 1200), requests(1201, 2400)].map(logBlock);
  await Promise.all([1, 2].map(() => storage.append('web1', 'a', [], blocks)));
  while (followed.length < 2400) followed.push((await follower.next()).value);
  t.ok(JSON.stringify(followed) === JSON.stringify(await allLines(storage)));
  t.same(storage.counts, { lines: 2400, duplicates: 2402 });
  await storage.close();
  const segment = join(dir, 'web1/0000000001.seg');
  truncateSync(segment, statSync(segment).size - 1);
  const again = await openLogs(t, dir, { segmentBytes: 1 });
  t.equal(await again.append('web1', 'a', [], blocks), 2400);
  await again.retain();
  t.ok(JSON.stringify(followed) === JSON.stringify(await allLines(again)));
  t.equal(
    followed.map(({ line }) => line).join(),
    requests(1, 2400)
      .map(({ line }) => line)
      .join(),
  );
});

t.test('a batch that takes several writes keeps its order', async (t) => {
  const storage = await openLogs(t, t.testdir({}));
  const ends = [3000, 6000, 9000, 12_000, 15_000];
  await storage.append(
    'web1',
    'a',
    ends.flatMap((end) => logRecords(end, end)),
    ends.map((end) => logBlock(logRecords(end - 2999, end - 1))),
  );
  t.same([storage.counts, storage.held()], [{ lines: 15_000, duplicates: 0 }, { 'web1 a': [[1, 15_000]] }]);
});

t.test('an invalid block is acknowledged and reported, and later lines arrive', async (t) => {
  const storage = await openLogs(t, t.testdir({}));
  const valid = logBlock(logRecords(1, 3, { stepMs: 0 }));
  const huge = deflateSync(Buffer.alloc(20_000_000, '\n'));
  const faults: Record<string, Partial<ReceivedBlock>> = {
    cut: { text: valid.text.subarray(0, -2) },
    empty: { text: Buffer.alloc(0), textBytes: 0, timesMs: [], lineCounts: [] },
    longer: { text: huge },
    shorter: { textBytes: 100_000 },
    oversized: { text: huge, textBytes: 20_000_000 },
    unfinished: { text: deflateSync('a\nb\nc\nd'), textBytes: 7 },
    miscounted: { lineCounts: [4_000_000_000] },
    undercounted: { lineCounts: [2] },
    timeless: { timesMs: [] },
  };
  for (const [node, fault] of Object.entries(faults)) {
    const block = { ...valid, ...fault };
    t.equal(await storage.append(node, 'a', [], [block]), block.lineCounts[0] ?? 1, node);
    t.equal(await storage.append(node, 'a', [], [block, logBlock(logRecords(4, 5))]), 5);
    const lines = (await allLines(storage, { node })).map(({ line }) => line.slice(0, 13));
    t.same(lines.sort(), ['Shoal dropped', 'line 4', 'line 5']);
  }
});
