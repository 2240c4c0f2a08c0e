import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogLine } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import t, { type Test } from 'tap';
import { silent as logger, logRecords } from '../telemetry/fixtures.test.support.js';
import type { LogStorageOptions } from '../telemetry/log-storage.js';
import { openLogs } from '../telemetry/storage.test.support.js';
import { lineOf } from './export.test.support.js';
import { LogSource, type LogSourceDeps } from './log-source.js';

const texts = (lines: readonly LogLine[]): string[] => lines.map(({ node, line }) => `${node} ${line}`);

async function setUp(t: Test, options: Partial<LogStorageOptions> = {}) {
  t.teardown(() => undefined);
  const [dir, clock] = [t.testdir(), { now: 1_800_000_000_000 }];
  const now = () => clock.now;
  const openStorage = () => openLogs(t, join(dir, 'logs'), { now, ...options });
  const logs = await openStorage();
  const file = join(dir, 'export/logs.json');
  const gaps: string[] = [];
  const open = (own: Partial<LogSourceDeps> = {}) =>
    LogSource.open({ logs, file, filter: {}, onGap: (text) => gaps.push(text), logger, now, ...own });
  const pass = (source: LogSource, ms = 10_000): Promise<void> => {
    clock.now += ms;
    return source.maintain();
  };
  const drain = async (source: LogSource): Promise<LogLine[]> => {
    await pass(source);
    const lines: LogLine[] = [];
    for (let batch = await source.take(); batch !== undefined; batch = await source.take()) {
      lines.push(...batch.items);
      await batch.done();
    }
    await pass(source);
    return lines;
  };
  return { dir, file, logs, gaps, open, openStorage, pass, drain };
}

t.test(
  'a new destination gets new lines, and continues after a restart with what was not done',
  async (t) => {
    const { logs, gaps, open, pass, drain } = await setUp(t);
    await logs.append('a', 's', logRecords(1, 2));
    const first = await open();
    await logs.append('a', 's', logRecords(3, 3));
    await logs.append('b', 's', logRecords(1, 1));
    t.same(texts(await drain(first)), ['a line 3', 'b line 1']);
    t.equal(first.backlogMs, 0);
    await logs.append('a', 's', logRecords(4, 4));
    await pass(first, 60_000);
    await first.take();
    await first.close();
    const second = await open();
    t.equal(second.backlogMs, 60_000);
    t.same(texts(await drain(second)), ['a line 4']);
    t.same([gaps, second.backlogMs], [[], 0]);
  },
);

t.test('only the chosen services and sources are sent', async (t) => {
  const { logs, open, drain } = await setUp(t);
  const source = await open({ filter: { services: ['web'], sources: ['error'] } });
  await logs.append('a', 's', logRecords(1, 1));
  await logs.append('a', 's', logRecords(2, 2, { source: 'error' }));
  await logs.append('a', 's', logRecords(3, 3, { source: 'error', service: 'db' }));
  t.same(texts(await drain(source)), ['a line 2']);
});

t.test('every line is sent once and in order while segments are closed and packed', async (t) => {
  const { logs, gaps, open, drain } = await setUp(t, { segmentBytes: 3000 });
  const source = await open();
  const sent: LogLine[] = [];
  for (let round = 0; round < 20; round += 1) {
    await logs.append('a', 's', logRecords(round * 30 + 1, round * 30 + 30));
    if (round % 3 === 0) await logs.retain();
    if (round % 7 === 0 || round === 19) sent.push(...(await drain(source)));
  }
  t.same(
    sent.map(({ line }) => line),
    logRecords(1, 600).map(({ line }) => line),
  );
  t.same(gaps, []);
});

t.test('retention is reported only if it deletes unsent lines', async (t) => {
  const { logs, gaps, open, pass, drain } = await setUp(t, { retention: { ageMs: 1e6, bytes: 1e9 } });
  const source = await open();
  const nodes = ['sent', 'unsent', 'silent'];
  for (const node of nodes) await logs.append(node, 's', logRecords(1, 1));
  await drain(source);
  for (const node of ['unsent', 'silent', 'new']) await logs.append(node, 's', logRecords(2, 2));
  await pass(source, 2e6);
  await logs.retain();
  for (const node of ['sent', 'unsent', 'new']) await logs.append(node, 's', logRecords(3, 3));
  t.same(texts(await drain(source)).sort(), ['new line 3', 'sent line 3', 'unsent line 3']);
  t.same(gaps.map((text) => /^lines of (\w+)/.exec(text)?.[1]).sort(), ['new', 'silent', 'unsent']);
  t.equal(source.backlogMs, 0);
});

t.test(
  '5,000 nodes share batches, and neither a flood nor an unreadable node delays the others',
  async (t) => {
    const { open, pass } = await setUp(t);
    const ends = new Map<string, { segment: number; offset: number }>();
    let reads = 0;
    const read: LogSourceDeps['logs']['read'] = async (node, { offset }) => {
      reads += 1;
      if (node === 'broken') throw new Error('EIO');
      const lines = Array.from({ length: node === 'flood' ? 2000 : 1 }, () => lineOf(1, { node }));
      return { lines, next: { segment: 1, offset: offset + 1 } };
    };
    const source = await open({ logs: { ends: () => new Map(ends), read } });
    ends.set('flood', { segment: 1, offset: 1e6 }).set('broken', { segment: 1, offset: 1 });
    for (let node = 0; node < 5000; node += 1) ends.set(`n${node}`, { segment: 1, offset: 1 });
    await pass(source);
    const served = new Set<string>();
    const next = async (): Promise<void> => {
      const batch = await source.take();
      for (const { node } of batch?.items ?? []) served.add(node);
      await batch?.done();
    };
    await next();
    await next();
    t.equal(served.size, 5001);
    ends.set('late', { segment: 1, offset: 1 });
    await pass(source);
    await next();
    t.ok(served.has('late'));
    t.ok(reads < 5010, 'nodes without new lines are not read');
  },
);

t.test('after the logs were deleted, the new ones are sent from their beginning', async (t) => {
  const { dir, logs, open, openStorage, drain } = await setUp(t);
  await logs.append('a', 's', logRecords(1, 50));
  await (await open()).close();
  await logs.close();
  rmSync(join(dir, 'logs'), { recursive: true });
  const empty = await openStorage();
  const source = await open({ logs: empty });
  await empty.append('a', 's', logRecords(51, 51));
  t.same(texts(await drain(source)), ['a line 51']);
});

t.test('damaged positions are reported, and new lines are sent', async (t) => {
  const { file, logs, gaps, open, drain } = await setUp(t);
  await open();
  for (const [index, text] of ['', '{"completeAt":1,"nodes":{"a":[1,"x"]}}'].entries()) {
    writeFileSync(file, text);
    const source = await open();
    await logs.append('a', 's', logRecords(index + 1, index + 1));
    t.same(texts(await drain(source)), [`a line ${index + 1}`]);
    t.match(gaps[index], 'logs.json is damaged');
  }
});

t.test('lines are sent while the positions cannot be saved', { skip: needs('mount') }, async (t) => {
  const full = tinyDisk(4);
  const { logs, open, drain } = await setUp(t);
  writeFileSync(join(full, 'filler'), Buffer.alloc(4096));
  const source = await open({ file: join(full, 'logs.json') });
  await logs.append('a', 's', logRecords(1, 1));
  t.same(texts(await drain(source)), ['a line 1']);
  t.same(await drain(source), []);
});

t.test('retention is reported if it deletes lines that arrived while a batch was sent', async (t) => {
  const { logs, gaps, open, pass, drain } = await setUp(t, { retention: { ageMs: 1e6, bytes: 1e9 } });
  const source = await open();
  await logs.append('a', 's', logRecords(1, 1));
  await pass(source);
  const batch = await source.take();
  await logs.append('a', 's', logRecords(2, 2));
  await pass(source, 2e6);
  await logs.retain();
  await logs.append('a', 's', logRecords(3, 3));
  await pass(source);
  await batch?.done();
  t.same([texts(await drain(source)), gaps.length], [['a line 3'], 1]);
});
