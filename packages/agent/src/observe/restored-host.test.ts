import { appendFile, cp, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { collect } from './log-collector.test.support.js';

t.jobs = 8;

const banner = '#'.repeat(300);

/** File times come from a coarser clock. */
async function nextTick(): Promise<void> {
  const now = Date.now();
  await until('the next tick', () => Date.now() > now + 20);
}

/** A directory with a spool. `files` are older than that, and later ones are newer. */
async function newHost(t: Test, files: Record<string, string> = {}): Promise<string> {
  const host = join(t.testdir({ host: files }), 'host');
  await nextTick();
  await (await collect(t, host, { stdout: true })).stop();
  await nextTick();
  return host;
}

/** The originals are kept, so that all inodes differ. */
async function restore(host: string): Promise<void> {
  await rename(host, `${host}.lost`);
  await cp(`${host}.lost`, host, { recursive: true });
}

for (const name of ['a.log', '*.log']) {
  t.test(`${name}: a restored host sends and counts only new requests`, async (t) => {
    const host = await newHost(t);
    const source = { file: join(host, name), parser: 'json', traffic: { status: 'status' } } as const;
    const line = (id: number) => `{"status":200,"id":${id}}`;
    await writeFile(join(host, 'a.log'), `${line(1)}\n${line(2)}\n`);
    const before = await collect(t, host, source);
    await before.upTo(line(2));
    await before.stop();
    await restore(host);
    await appendFile(join(host, 'a.log'), `${line(3)}\n`);
    const after = await collect(t, host, source, { places: before.counted.of(() => true) });
    t.strictSame(await after.upTo(line(3)), [1, 2, 3].map(line));
    t.equal(after.requests(), 1);
  });

  t.test(`${name}: positions of earlier releases also find a restored file`, async (t) => {
    const host = await newHost(t);
    const before = await collect(t, host, { stdout: true });
    await before.spool.mark({ 'f:web/log:7': { i: 7, o: 4, n: 4, h: '2c8b08da5ce60398' } });
    await before.stop();
    await writeFile(join(host, 'a.log'), 'one\ntwo\n');
    const after = await collect(t, host, { file: join(host, name) });
    t.strictSame(await after.upTo('two'), ['two']);
  });

  t.test(`${name}: another file with the same beginning is read completely`, async (t) => {
    const host = await newHost(t);
    await writeFile(join(host, 'a.log'), `${banner}\none\n`);
    const before = await collect(t, host, { file: join(host, name) });
    await before.upTo('one');
    await before.stop();
    await restore(host);
    await writeFile(join(host, 'a.log'), `${banner}\ntwo\nthree\n`);
    const after = await collect(t, host, { file: join(host, name) });
    t.strictSame(await after.upTo('three'), [banner, 'one', banner, 'two', 'three']);
  });
}

t.test('a restored file that was rotated before the agent started is read to its end', async (t) => {
  const host = await newHost(t);
  const file = join(host, 'a.log');
  await writeFile(file, 'one\n');
  const before = await collect(t, host, { file });
  await before.upTo('one');
  await before.stop();
  await restore(host);
  await appendFile(file, 'two\n');
  await rename(file, `${file}.1`);
  await writeFile(file, 'three\n');
  t.strictSame(await (await collect(t, host, { file })).upTo('three'), ['one', 'two', 'three']);
});

t.test('restored files of a pattern keep their own positions, and old content stays unsent', async (t) => {
  const host = await newHost(t, { 'old.log': 'from before Shoal\n' });
  const file = join(host, '*.log');
  await writeFile(join(host, 'a.log'), `${banner}\na1\n`);
  await writeFile(join(host, 'b.log'), `${banner}\n`);
  await writeFile(join(host, 'c.log'), `${banner}\nc1\n`);
  const before = await collect(t, host, { file });
  await before.upTo('c1');
  await until('the position of old.log, which comes last', () => before.spool.positions.size === 4);
  await before.stop();
  await restore(host);
  for (const name of ['a', 'b', 'c', 'old']) await appendFile(join(host, `${name}.log`), `${name}2\n`);
  const lines = await (await collect(t, host, { file })).upTo('old2');
  t.strictSame(lines, [banner, 'a1', banner, banner, 'c1', 'a2', 'b2', 'c2', 'old2']);
});
