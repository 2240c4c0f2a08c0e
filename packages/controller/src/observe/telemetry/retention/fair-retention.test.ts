import { createHash } from 'node:crypto';
import { cpSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogLine, LogRecord__Output } from '@shoal/common';
import t from 'tap';
import { logBlock, logRecords } from '../fixtures.test.support.js';
import type { OpenLogStorage } from '../log-storage.js';
import { rewritePacks } from '../packs/rewrite-packs.js';
import type { ReadPosition } from '../read-in-order.js';
import { allLines, filesIn, now, openLogs } from '../storage.test.support.js';

const linesPerRound = 200;

/** Access lines that compress like real ones, and one error after them. */
function round(index: number): LogRecord__Output[] {
  return logRecords(index * linesPerRound + 1, (index + 1) * linesPerRound).map((record) => ({
    ...record,
    source: record.sequence % linesPerRound === 0 ? 'error' : 'access',
    line: `${record.line} ${createHash('sha256').update(record.line).digest('hex').repeat(6)}`,
  }));
}

async function send(storage: OpenLogStorage, index: number, blockLines = 0): Promise<void> {
  const records = round(index);
  await storage.append(
    'web1',
    'a',
    records.slice(blockLines),
    blockLines > 0 ? [logBlock(records.slice(0, blockLines))] : [],
  );
  await storage.retain();
}

async function readAll(storage: OpenLogStorage, after: ReadPosition): Promise<LogLine[]> {
  const read = await storage.read('web1', after);
  return read === undefined ? [] : [...read.lines, ...(await readAll(storage, read.next))];
}

const cursors = (lines: readonly LogLine[]): string =>
  lines.map(({ cursor, at }) => `${cursor} ${at}`).join('\n');
const within = (bytes: number) => ({ segmentBytes: 1, retention: { ageMs: 1e13, bytes } });

for (const [form, blockLines] of Object.entries({ records: 0, 'small blocks': 100, 'large blocks': 199 })) {
  t.test(`a flood in ${form} doesn't push out the errors of its node`, async (t) => {
    const dir = t.testdir({});
    const storage = await openLogs(t, dir, within(400_000));
    const errors: LogLine[] = [];
    const ends: ReadPosition[] = [];
    for (let index = 0; index < 70; index += 1) {
      await send(storage, index, blockLines);
      errors.push(...(await storage.search({ source: 'error', limit: 1 })).lines);
      ends.push(storage.ends().get('web1') as ReadPosition);
    }
    await storage.close();
    const again = await openLogs(t, dir, within(400_000));
    const packs = filesIn(dir, '.pack');
    t.equal(
      again.bytes,
      packs.reduce((sum, file) => sum + statSync(join(dir, file)).size, 0),
    );
    t.ok(again.bytes > 280_000 && again.bytes <= 400_000, `${again.bytes} bytes`);
    t.ok(packs.length < 50, `what remains is merged: ${packs.length} files`);
    t.same(await allLines(again, { source: 'error' }), errors, 'with the same cursors');
    const all = await allLines(again);
    const access = all.filter(({ source }) => source === 'access');
    t.equal(
      access[0]?.line,
      round(70 - access.length / 199)[0]?.line,
      'the newest access lines, without a gap',
    );
    t.match((await again.usage({})).sources, [
      { service: 'web', source: 'access', lines: access.length, oldestAt: access[0]?.at },
      { service: 'web', source: 'error', lines: 70, oldestAt: errors[0]?.at },
    ]);
    const { counts } = await again.histogram({ since: 0 });
    t.equal(
      counts.reduce((sum, count) => sum + count),
      all.length,
    );
    const [early, late] = [ends[2], ends[68]] as [ReadPosition, ReadPosition];
    t.equal(
      cursors(await readAll(again, early)),
      cursors(all.slice(3)),
      'an export continues in a merged pack',
    );
    t.match(
      [await again.read('web1', early), await again.read('web1', late)],
      [{ hasGaps: true }, { hasGaps: false }],
    );
  });
}

t.test('after a crash during a merge, each line is there once', async (t) => {
  const root = t.testdir({});
  const dir = join(root, 'checkpoint');
  const storage = await openLogs(t, dir, within(1e9));
  for (const [index, blockLines] of [199, 0, 100, 199].entries()) await send(storage, index, blockLines);
  const expected = cursors(await allLines(storage, { source: 'access' }));
  await storage.close();
  const places = [1, 2, 3, 4].map((number) => ({ dir: join(dir, 'web1'), number, bytes: 0 }));
  await rewritePacks({ places, without: ['web/error'] });
  cpSync(dir, join(root, 'none'), { recursive: true });
  rmSync(join(root, 'none/web1/checkpoint.json'));
  for (const name of ['checkpoint', 'none']) {
    const again = await openLogs(t, join(root, name));
    await send(again, 3);
    t.same(filesIn(join(root, name), '.pack'), ['web1/0000000004.pack']);
    t.equal(cursors(await allLines(again)), expected);
    t.equal(cursors(await readAll(again, { segment: 0, offset: 0 })), expected);
  }
});

t.test('searches and exports get each error once while packs are rewritten', async (t) => {
  const storage = await openLogs(t, t.testdir({}), within(400_000));
  for (let index = 0; index < 60; index += 1) {
    const sending = send(storage, index, 199);
    const reading =
      index % 4 === 0 ? readAll(storage, { segment: 0, offset: 0 }) : allLines(storage, { source: 'error' });
    const until = round(index)[0]?.atMs ?? 0;
    t.equal((await reading).filter(({ source, at }) => source === 'error' && at < until).length, index);
    await sending;
  }
  await storage.close();
});

t.test("a damaged pack doesn't stop retention, and the end of a journal never moves back", async (t) => {
  const dir = t.testdir({});
  const storage = await openLogs(t, dir, within(1e9));
  for (const index of [0, 1]) await send(storage, index);
  await storage.append('web1', 'a', round(2).slice(0, -1));
  await storage.retain();
  await storage.close();
  writeFileSync(join(dir, 'web1/0000000001.pack'), Buffer.alloc(10_000));
  const again = await openLogs(t, dir, { ...within(5000), now: () => now + 1 });
  await again.retain();
  t.match(await allLines(again), { length: 1, 0: { line: /^line 400 / } });
  t.same(again.ends(), storage.ends());
});
