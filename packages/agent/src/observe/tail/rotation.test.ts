import {
  appendFileSync,
  copyFileSync,
  readdirSync,
  renameSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { FileTail, type FileTailOptions } from './file-tail.js';
import { MemorySink } from './memory-sink.test.support.js';
import { PatternTail } from './pattern-tail.js';
import { TailedFile } from './tailed-file.js';

const logger = createLogger({ name: 'test', level: 'silent' });

function tail(t: Test, path: string, sink: MemorySink, more: Partial<FileTailOptions> = {}) {
  const options = { path, keyPrefix: 'f:', sink, logger, busyMs: 10, quietMs: 10, drainMs: 60, ...more };
  const made = new (path.includes('*') ? PatternTail : FileTail)(options);
  t.teardown(() => made.stop());
  made.start();
  return made;
}

/** Runs a tail until it has sent this line, and knows the copies that it matches: it would send those again. */
async function readUpTo(t: Test, path: string, sink: MemorySink, line: string): Promise<void> {
  const made = tail(t, path, sink);
  await until(line, () => sink.texts.includes(line));
  if (path.endsWith('*'))
    await until('the copies', () => sink.known.size >= readdirSync(dirname(path)).length);
  await made.stop();
}

function copyTruncate(file: string, unread: string, next: string): void {
  appendFileSync(file, unread);
  copyFileSync(file, `${file}.1`);
  writeFileSync(file, next);
}

t.test('renamed files are read to their end, even if too many are active to stay open', async (t) => {
  const names = Array.from({ length: 80 }, (_, index) => `${index}.log`);
  const directory = t.testdir(Object.fromEntries(names.map((name) => [name, `${name} 1\n`])));
  const sink = new MemorySink();
  tail(t, join(directory, '*.log'), sink);
  await until('the first lines', () => sink.lines.length === 80);
  for (const name of readdirSync(directory)) {
    appendFileSync(join(directory, name), `${name} 2\n${name} 3`);
    renameSync(join(directory, name), join(directory, `${name}.1`));
  }
  await until('the files to be closed', () => sink.known.size === 0);
  t.strictSame(sink.texts.sort(), names.flatMap((name) => [1, 2, 3].map((n) => `${name} ${n}`)).sort());
});

for (const name of ['a.log', '*.log']) {
  t.test(`${name}: a renamed file is followed until its program writes to the new one`, async (t) => {
    const file = join(t.testdir({ 'a.log': 'one\n' }), 'a.log');
    const sink = new MemorySink();
    let time = 0;
    tail(t, file.replace(/a\.log$/, name), sink, { now: () => (time += 100) });
    await until('the first line', () => sink.lines.length === 1);
    renameSync(file, `${file}.1`);
    writeFileSync(file, '');
    const rotatedAt = time;
    await until('many quiet looks', () => time > rotatedAt + 10_000);
    appendFileSync(`${file}.1`, 'two\n');
    await until('the late line', () => sink.lines.length === 2);
    appendFileSync(file, 'three\n');
    await until('the old file to be closed', () => sink.lines.length === 3 && sink.known.size === 1);
    t.strictSame(sink.texts, ['one', 'two', 'three']);
  });
}

for (const name of ['a.log', '*.log', 'a.log*']) {
  t.test(`${name}: no line is lost in a copytruncate while the agent is stopped`, async (t) => {
    const directory = t.testdir({ 'a.log': 'one\n' });
    const sink = new MemorySink();
    await readUpTo(t, join(directory, name), sink, 'one');
    // The file is older than the spool.
    sink.since = Date.now() + 60_000;
    const many = Array.from({ length: 20_000 }, (_, index) => `unread ${index}`);
    copyTruncate(join(directory, 'a.log'), many.join('\n'), 'two\n');
    await readUpTo(t, join(directory, name), sink, 'two');
    appendFileSync(join(directory, 'a.log'), 'three\n');
    await readUpTo(t, join(directory, name), sink, 'three');
    t.equal(sink.texts.join(), ['one', ...many, 'two', 'three'].join());
    t.equal(new Set(sink.lines.map(({ key }) => key)).size, 1);
  });

  t.test(
    `${name}: a program that keeps its offset after a copytruncate leaves a hole, which is skipped`,
    async (t) => {
      const directory = t.testdir({ 'a.log': 'one\n' });
      const sink = new MemorySink();
      await readUpTo(t, join(directory, name), sink, 'one');
      copyTruncate(join(directory, 'a.log'), '', '');
      truncateSync(join(directory, 'a.log'), 50 * 2 ** 30);
      appendFileSync(join(directory, 'a.log'), 'two\n');
      await readUpTo(t, join(directory, name), sink, 'two');
      appendFileSync(join(directory, 'a.log'), 'three\n');
      await readUpTo(t, join(directory, name), sink, 'three');
      t.strictSame(sink.texts, ['one', 'two', 'three']);
    },
  );
}

t.test('a pattern reads truncated lines from a copy that it does not match', async (t) => {
  const directory = t.testdir({ 'a.log': 'one\n' });
  const sink = new MemorySink();
  tail(t, join(directory, '*.log'), sink);
  await until('the start', () => sink.lines.length === 1);
  copyTruncate(join(directory, 'a.log'), 'two\n', 'new\n');
  await until('the new line', () => sink.texts.includes('new'));
  t.strictSame(sink.texts, ['one', 'two', 'new']);
});

t.test('a file that cannot be opened at the start keeps its position', async (t) => {
  const directory = t.testdir({ 'a.log': 'one\n' });
  const sink = new MemorySink();
  await readUpTo(t, join(directory, '*.log'), sink, 'one');
  appendFileSync(join(directory, 'a.log'), 'two\n');
  const { resume, resumeCopy } = TailedFile;
  const repair = () => void Object.assign(TailedFile, { resume, resumeCopy });
  t.teardown(repair);
  TailedFile.resume = () => Promise.reject(new Error('EIO'));
  TailedFile.resumeCopy = (path, positions) =>
    positions.length > 0 ? Promise.reject(new Error('EIO')) : resumeCopy(path, positions);
  const failures = createLogger({ name: 'test', level: 'warn', destination: { write: repair } });
  tail(t, join(directory, '*.log'), sink, { logger: failures });
  await until('the new line', () => sink.texts.includes('two'));
  t.strictSame(sink.texts, ['one', 'two']);
});

t.test('positions in a missing directory are kept for a while', async (t) => {
  const root = t.testdir({ srv: { a: { 'x.log': 'a1\n' }, b: { 'x.log': 'b1\n' }, c: { 'x.log': 'c1\n' } } });
  const [pattern, sink] = [join(root, 'srv/*/x.log'), new MemorySink()];
  await readUpTo(t, pattern, sink, 'c1');
  for (const name of ['a', 'b']) appendFileSync(join(root, 'srv', name, 'x.log'), `${name}2\n`);
  for (const name of ['b', 'c']) renameSync(join(root, 'srv', name), join(root, name));
  let ahead = 0;
  tail(t, pattern, sink, { now: () => Date.now() + ahead });
  await until('the first check', () => sink.texts.includes('a2'));
  renameSync(join(root, 'b'), join(root, 'srv/b'));
  await until('the late directory', () => sink.texts.includes('b2'));
  t.strictSame(sink.texts, ['a1', 'b1', 'c1', 'a2', 'b2']);
  ahead = 3_600_000;
  await until('the last position to be dropped', () => sink.known.size === 2);
});

t.test('a file that was left out is read from its end after a restart, too', async (t) => {
  const directory = t.testdir({ 'a.log': 'a1\n', 'b.log': 'b1\n', 'c.log': '' });
  const [pattern, sink] = [join(directory, '*.log'), new MemorySink()];
  utimesSync(join(directory, 'a.log'), 1e9, 1e9);
  // The files must be clearly older than the search.
  const options = { maxFiles: 2, now: () => Date.now() + 2000 };
  const first = tail(t, pattern, sink, options);
  await until('the newest files', () => sink.texts.includes('b1'));
  appendFileSync(join(directory, 'b.log'), 'b2\n');
  await until('more of them', () => sink.texts.includes('b2'));
  appendFileSync(join(directory, 'b.log'), 'b3\n');
  await until('a later check', () => sink.texts.includes('b3'));
  await first.stop();
  utimesSync(join(directory, 'b.log'), 1e9, 1e9);
  appendFileSync(join(directory, 'a.log'), 'a2\n');
  appendFileSync(join(directory, 'c.log'), 'c1\n');
  tail(t, pattern, sink, options);
  await until('the position at the end', () => [...sink.known.values()].some(({ o }) => o === 6));
  appendFileSync(join(directory, 'a.log'), 'a3\n');
  await until('the new line', () => sink.texts.includes('a3'));
  t.strictSame(sink.texts, ['b1', 'b2', 'b3', 'c1', 'a3']);
});
