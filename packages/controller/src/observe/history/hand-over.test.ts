import { readdir } from 'node:fs/promises';
import t, { type Test } from 'tap';
import { logRecords } from '../telemetry/fixtures.test.support.js';
import { dayMs } from '../telemetry/traffic/traffic.test.support.js';
import { takeHistory } from './hand-over.js';
import { Histories } from './history.test.support.js';
import { copiesIn, historyDirectory } from './history-directory.js';
import { directorySource, type HistorySource } from './history-source.js';

/** Controller `a` has six lines in three files. `b` is stopped. */
async function setUp(t: Test) {
  const world = new Histories(t);
  const { logs } = (await world.open('a')).own;
  for (const node of ['n1', 'n2', 'n3']) await logs.append(node, 's', logRecords(1, 2));
  const source = directorySource(world.dir('a'));
  const take = (changes: Partial<HistorySource> = {}) =>
    takeHistory(world.dir('b'), { ...source, ...changes });
  /** Runs `before` each time that a file is read. */
  const takeWith = (before: (path: string) => unknown) =>
    take({
      async *read(part, path) {
        await before(path);
        yield* source.read(part, path);
      },
    });
  const found = async () =>
    (await (await world.open('b', { isEmbedded: true })).lead().logs.search({})).lines.length;
  return { world, logs, take, takeWith, found };
}

t.test('an interrupted hand-over shows nothing, and continues with the missing files', async (t) => {
  const { logs, takeWith, found } = await setUp(t);
  await t.rejects(
    takeWith((path) => path.includes('n3') && Promise.reject(new Error('connection lost'))),
    /connection lost/,
  );
  t.equal(await found(), 0);
  const read: string[] = [];
  for (const name of ['continued', 'repeated']) {
    t.strictSame(await takeWith((path) => read.push(path)), { bytes: logs.bytes }, name);
    t.strictSame(read, ['logs/n3/0000000001.seg']);
  }
  t.equal(await found(), 6);
});

t.test('a hand-over that was given up is deleted at a start over a week later', async (t) => {
  const { world, takeWith, found } = await setUp(t);
  await t.rejects(takeWith((path) => path.includes('n3') && Promise.reject(new Error('connection lost'))));
  const namesAfter = async (days: number) => {
    world.now = Date.now() + days * dayMs;
    await found();
    return readdir(historyDirectory(world.dir('b')));
  };
  t.equal((await namesAfter(6)).length, 2);
  t.strictSame(await namesAfter(8), ['id']);
});

t.test('files that change are copied again, and a source that keeps changing is refused', async (t) => {
  const { logs, takeWith, found } = await setUp(t);
  let sequence = 2;
  const receive = () => {
    sequence += 1;
    return logs.append('n1', 's', logRecords(sequence, sequence));
  };
  await t.rejects(takeWith(receive), { message: /kept changing/ });
  const last = sequence + 1;
  await takeWith(() => sequence < last && receive());
  t.equal(await found(), 4 + last);
});

t.test('a newer copy replaces the older one, and retention deletes it', async (t) => {
  const { world, logs, take, found } = await setUp(t);
  await take();
  t.equal(await found(), 6);
  await logs.append('n1', 's', logRecords(3, 3));
  await take();
  t.equal(await found(), 7);
  t.equal((await copiesIn(world.dir('b'))).length, 1);
  world.now += 31 * dayMs;
  t.equal(await found(), 0);
  t.strictSame(await readdir(historyDirectory(world.dir('b'))), ['id']);
});

t.test("a history that doesn't fit on the disk is refused before anything is copied", async (t) => {
  const { take } = await setUp(t);
  const files = async () => [{ path: 'logs/n1/0000000001.seg', bytes: 2 ** 52, changedAt: 1 }];
  await t.rejects(take({ files }), { code: 'resource_exhausted' });
});

t.test('other files are neither sent nor accepted', async (t) => {
  const { world, take } = await setUp(t);
  const refused = { code: 'invalid_input', reason: 'history-invalid' };
  for (const path of ['notes.txt', 'logs/../other/checkpoint.json']) {
    await t.rejects(take({ files: async () => [{ path, bytes: 1, changedAt: 1 }] }), refused);
    const reading = directorySource(world.dir('a')).read({ id: '0'.repeat(16) }, path);
    await t.rejects(reading[Symbol.asyncIterator]().next(), refused);
  }
  await t.rejects(take({ parts: async () => [{ id: '../other' }] }), refused);
});
