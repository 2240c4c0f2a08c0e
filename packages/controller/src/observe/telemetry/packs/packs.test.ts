import { copyFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLogger, type LogLine } from '@shoal/common';
import t, { type Test } from 'tap';
import { lineBytes, logRecords, silent } from '../fixtures.test.support.js';
import { JournalSet } from '../journal-set.js';
import { type LogItem, toJournalRecord } from '../log-line.js';
import type { OpenLogStorage } from '../log-storage.js';
import type { ReadPosition } from '../read-in-order.js';
import { emptySegment, type Segment } from '../segment.js';
import { allLines, filesIn, now, openLogs } from '../storage.test.support.js';
import { bloomOf, mayHave } from './bloom.js';
import { encodeLineBlock } from './columns.js';
import { decodeNumbers, encodeNumbers } from './numbers.js';
import { packSegment } from './pack-segment.js';
import { Packer } from './packer.js';
import type { SegmentPlace } from './pieces.js';
import { lineReader, textParts } from './text-parts.js';
import { hashesOf } from './words.js';
import { isWorthPacking } from './worth-packing.js';

const first = 'web1/0000000001';

/** 30,000 lines in one segment that is still open. It is closed by the next `retain` after `clock` is moved on. */
async function filled(t: Test, dir: string, clock = { now }): Promise<OpenLogStorage> {
  const storage = await openLogs(t, dir, { now: () => clock.now });
  for (let from = 1; from <= 30_000; from += 1000)
    await storage.append(
      'web1',
      'a',
      logRecords(from, from + 999).map((one) => ({ ...one, line: `${one.line} is long enough` })),
    );
  return storage;
}

async function packed(t: Test, dir: string): Promise<void> {
  const clock = { now };
  const storage = await filled(t, dir, clock);
  copyFileSync(join(dir, `${first}.seg`), join(dir, 'segment'));
  clock.now += 10_000;
  await storage.retain();
  await storage.close();
}

async function readAll(storage: OpenLogStorage, after: ReadPosition): Promise<LogLine[]> {
  const read = await storage.read('web1', after);
  return read === undefined ? [] : [...read.lines, ...(await readAll(storage, read.next))];
}

t.test('a quiet node’s segment is packed; its lines, their cursors and positions stay', async (t) => {
  const dir = t.testdir({});
  const clock = { now };
  const storage = await filled(t, dir, clock);
  const [before, bytes] = [await allLines(storage), storage.bytes];
  const start = await storage.read('web1', { segment: 0, offset: 0 });
  await storage.retain();
  t.same(filesIn(dir, '.pack'), [], 'not while lines arrive');
  clock.now += 10_000;
  await storage.retain();
  t.same([filesIn(dir, '.pack'), filesIn(dir, '.seg')], [[`${first}.pack`], []]);
  t.equal(storage.bytes, statSync(join(dir, `${first}.pack`)).size);
  t.ok(storage.bytes < bytes / 5, `${storage.bytes} of ${bytes} bytes`);
  t.equal(JSON.stringify(await allLines(storage)), JSON.stringify(before));
  const rest = await readAll(storage, start?.next as ReadPosition);
  t.equal(JSON.stringify([...(start?.lines ?? []), ...rest]), JSON.stringify(before));
  const end = storage.ends().get('web1') as ReadPosition;
  await storage.append('web1', 'a', logRecords(30_001, 30_001));
  t.match(await readAll(storage, end), { length: 1, 0: { line: 'line 30001' } });
});

t.test('after a crash or the loss of the checkpoint, each line is there once', async (t) => {
  const states: Record<string, (dir: string) => void> = {
    'the segment was not yet deleted': (dir) => copyFileSync(join(dir, 'segment'), join(dir, `${first}.seg`)),
    'another pack was being written': (dir) =>
      writeFileSync(join(dir, 'web1/.0000000002.pack.0a.tmp'), 'SHL2'),
    'the checkpoint is lost': (dir) => rmSync(join(dir, 'web1/checkpoint.json')),
  };
  for (const [name, change] of Object.entries(states)) {
    await t.test(name, async (t) => {
      const dir = t.testdir({});
      await packed(t, dir);
      change(dir);
      const storage = await openLogs(t, dir);
      await storage.append('web1', 'a', logRecords(29_001, 30_001));
      await storage.retain();
      t.equal((await allLines(storage)).length, 30_001);
      t.same(filesIn(join(dir, 'web1'), ''), ['0000000001.pack', '0000000002.seg', 'checkpoint.json']);
    });
  }
});

t.test('a damaged pack is reported, and the other lines are still found', async (t) => {
  for (const [name, position, isWhole] of [
    ['its index', 20, true],
    ['a chunk', -20, false],
  ] as const) {
    await t.test(name, async (t) => {
      const dir = t.testdir({});
      await packed(t, dir);
      const data = readFileSync(join(dir, `${first}.pack`));
      const start = (data.length + position) % data.length;
      writeFileSync(join(dir, `${first}.pack`), data.fill(0, start, start + 8));
      const logged: string[] = [];
      const logger = createLogger({
        name: 'test',
        level: 'error',
        destination: { write: (line: string) => void logged.push(line) },
      });
      const storage = await openLogs(t, dir, { logger });
      await storage.append('web1', 'a', logRecords(30_001, 30_001));
      const { length } = await allLines(storage);
      t.ok(isWhole ? length === 1 : length > 20_000 && length < 30_000, `${length} lines`);
      t.equal((await readAll(storage, { segment: 0, offset: 0 })).length, length);
      t.match(logged[0], /0000000001.pack is damaged/);
    });
  }
});

t.test('retention counts the size of packs, and deletes them', async (t) => {
  const dir = t.testdir({});
  await packed(t, dir);
  const { size } = statSync(join(dir, `${first}.pack`));
  await (await openLogs(t, dir, { retention: { ageMs: 1e13, bytes: size } })).close();
  t.equal(filesIn(dir, '.pack').length, 1);
  await openLogs(t, dir, { retention: { ageMs: 1e13, bytes: size - 1 } });
  t.equal(filesIn(dir, '.pack').length, 0);
});

t.test('any text and 100,000 sources survive packing', async (t) => {
  const dir = t.testdir({});
  const storage = await openLogs(t, dir, { segmentBytes: 1 });
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  const texts = [
    '',
    '\n',
    'a\r\nb',
    '🐟',
    bytes.toString('latin1'),
    bytes.toString(),
    'x'.repeat(1_000_000),
    'end',
  ];
  await storage.append(
    'web1',
    'a',
    texts.flatMap((line, index) => logRecords(index + 1, index + 1, { line })),
  );
  const sent = [
    bytes,
    Buffer.of(0xf0, 0x9f),
    Buffer.of(0x90, 0x9f),
    ...texts.map((text) => Buffer.from(text)),
  ];
  const inOneBuffer = lineBytes(sent);
  await storage.append(
    'web3',
    'a',
    logRecords(1, sent.length).map((record, index) => ({ ...record, line: inOneBuffer[index] ?? '' })),
  );
  await storage.append(
    'web2',
    'a',
    logRecords(1, 100_000).map((record) => ({ ...record, source: `file-${record.sequence}` })),
  );
  await storage.retain();
  t.equal(filesIn(dir, '.pack').length, 3);
  t.same(
    (await allLines(storage, { node: 'web3' })).map(({ line }) => line),
    sent.map((line) => line.toString().slice(0, 65_536)),
  );
  t.same(
    (await allLines(storage, { node: 'web1' })).map(({ line }) => line),
    texts.map((text) => text.slice(0, 65_536)),
  );
  t.match(await allLines(storage, { source: 'file-77777' }), { length: 1, 0: { line: 'line 77777' } });
});

t.test('with many nodes, smaller segments are packed, and sooner', async (t) => {
  const isWorth = (kib: number, nodes: number, ageMs = 0): boolean =>
    isWorthPacking(
      { ...emptySegment(1), bytes: kib * 1024, firstReceived: now - ageMs, received: now },
      { nodes, retainedBytes: 2 ** 31, now },
    );
  t.same([isWorth(600, 3), isWorth(600, 3, 300_000), isWorth(400, 3, 300_000)], [false, true, false]);
  t.same([isWorth(64, 5000), isWorth(63, 5000, 300_000)], [true, false]);
});

t.test('several segments are packed at the same time, and each of them once', async (t) => {
  const dir = t.testdir({});
  const options = { dir, retention: { ageMs: 1e13, bytes: 1e10 }, now: () => now, logger: silent };
  const journals = await JournalSet.open<LogItem>({
    ...options,
    segmentBytes: 1,
    encode: encodeLineBlock,
    onStored() {},
  });
  t.teardown(() => journals.close());
  for (const record of logRecords(1, 7))
    await journals.append(`web${record.sequence % 2}`, 'a', [toJournalRecord(record, now)]);
  await journals.retain();
  const atStart: number[] = [];
  let running = 0;
  const pack = (place: SegmentPlace): Promise<Segment> => {
    atStart.push(++running);
    return packSegment(place).finally(() => running--);
  };
  await new Packer(journals, pack, { ...options, atOnce: 3 }).run();
  t.same([atStart.length, Math.max(...atStart)], [7, 3]);
  t.same([filesIn(dir, '.pack').length, filesIn(dir, '.seg').length], [7, 0]);
});

t.test('a filter has all words, and ten bits for each different one', async (t) => {
  for (const count of [0, 100, 8192, 8193, 40_000]) {
    const text = Array.from({ length: count }, (_, index) => `w${index} W${index >> 1}`).join(' ');
    const bloom = bloomOf(Buffer.from(text));
    t.ok(hashesOf(text).every((hash) => mayHave(bloom, hash)));
    t.equal(bloom.length, Math.ceil(new Set(hashesOf(text)).size * 1.25) + 1);
  }
});

t.test('all safe integers can be encoded', async (t) => {
  const numbers = [0, 1, -1, 63, 64, -8192, 2 ** 32, now, Number.MAX_SAFE_INTEGER, -Number.MAX_SAFE_INTEGER];
  t.same([...decodeNumbers(encodeNumbers(Float64Array.from(numbers)), numbers.length)], numbers);
});

t.test("a damaged segment doesn't stop a search", async (t) => {
  const dir = t.testdir({});
  const storage = await filled(t, dir);
  writeFileSync(join(dir, `${first}.seg`), readFileSync(join(dir, `${first}.seg`)).fill(0xff, 200, 250));
  const { length } = await allLines(storage);
  t.ok(length > 20_000 && length < 30_000, `${length} lines`);
});

t.test('entries with several lines are read across the parts of a text', async (t) => {
  const entries = Array.from({ length: 300 }, (_, index) =>
    `${'é'.repeat(index)}\n`.repeat(index % 7 === 0 ? 400 : index % 3),
  );
  const parts = textParts(Buffer.from(`${entries.join('\n')}\n`));
  const next = lineReader(parts);
  t.ok(parts.length > 10);
  t.ok(entries.every((entry) => next(entry.length) === entry));
});
