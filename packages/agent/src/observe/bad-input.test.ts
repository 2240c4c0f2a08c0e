import { readdirSync, readlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { appendFile, chmod, copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { maxLineBytes } from '../host/line-splitter.js';
import { cutMark } from './blocks/shown-line.js';
import { type Collecting, collect } from './log-collector.test.support.js';
import { JournalTail } from './tail/journal-tail.js';
import { MemorySink } from './tail/memory-sink.test.support.js';
import { PatternTail } from './tail/pattern-tail.js';

const logger = createLogger({ name: 'test', level: 'silent' });

async function collected(t: Test, content: Buffer | string): Promise<Collecting> {
  const directory = t.testdir({ 'a.log': '' });
  const file = join(directory, 'a.log');
  const collecting = await collect(t, directory, { file });
  await until('the file is open', () => collecting.spool.positions.size === 1);
  await appendFile(file, content);
  return collecting;
}

t.test('binary bytes are replaced and reported, and the next lines are intact', async (t) => {
  const { upTo, spool } = await collected(t, Buffer.from('a\0\xff\xc3b\nnext\n', 'latin1'));
  t.strictSame(await upTo('next'), ['a\0\uFFFD\uFFFDb', 'next']);
  t.strictSame((await spool.read(0))[0]?.payload.f, { shoal_warning: 'not valid UTF-8' });
});

t.test('lines of 1 MB are cut visibly', async (t) => {
  const long = [
    Buffer.from(`${'€'.repeat(350_000)}\n`),
    Buffer.alloc(1e6, 'a\xff', 'latin1'),
    Buffer.from('\nnext\n'),
  ];
  const lines = await (await collected(t, Buffer.concat(long))).upTo('next');
  t.equal(lines.length, 3);
  t.ok(lines[0]?.endsWith(`€${cutMark}`));
  for (const line of lines.slice(0, 2))
    t.ok(line.endsWith(cutMark) && Buffer.byteLength(line) <= maxLineBytes);
});

t.test('a journal entry over 1 MB is cut, not dropped', async (t) => {
  const entry = JSON.stringify({ __CURSOR: 'c1', MESSAGE: 'a"'.repeat(600_000) });
  const directory = t.testdir({
    entry: `${entry}\n`,
    journalctl: '#!/bin/sh\ncat "$(dirname "$0")/entry"\n',
  });
  const command = join(directory, 'journalctl');
  await chmod(command, 0o755);
  const sink = new MemorySink();
  const tail = new JournalTail({ unit: 'a', key: 'j', sink, logger, command });
  t.teardown(() => tail.stop());
  tail.start();
  await until('the entry', () => sink.lines.length > 0);
  t.match(sink.lines[0], { text: /^a"a"/, isCut: true, position: { c: 'c1' } });
});

t.test('a byte order mark and CRLF are removed', async (t) => {
  t.strictSame(await (await collected(t, '\uFEFFone\r\ntwo\r\n')).upTo('two'), ['one', 'two']);
});

t.test('lines that end with CR alone stay together, and the cause is named', async (t) => {
  const { upTo, spool } = await collected(t, 'one\rtwo\n');
  t.strictSame(await upTo('two'), ['one\rtwo']);
  t.match((await spool.read(0))[0]?.payload.f, { shoal_warning: /CR without LF/ });
});

t.test('a file in UTF-16 gives one line that names the cause', async (t) => {
  const { upTo } = await collected(t, Buffer.from('\uFEFFone\ntwo\n', 'utf16le'));
  t.match((await upTo('UTF-8.')).join('\n'), /^\[shoal\] This log file is in UTF-16.*$/);
});

function openFilesIn(directory: string): number {
  return readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith(directory);
    } catch {
      return false;
    }
  }).length;
}

t.test('of too many files, the newest are read, with one warning and few descriptors', async (t) => {
  const directory = t.testdir();
  const path = (index: number) => join(directory, `${index}.log`);
  for (let index = 0; index < 400; index += 1) {
    writeFileSync(path(index), `${index}\n`);
    utimesSync(path(index), 1e9 + index, 1e9 + index);
  }
  const [sink, log] = [new MemorySink(), [] as string[]];
  const talking = createLogger({
    name: 'test',
    level: 'warn',
    destination: { write: (line) => log.push(line) },
  });
  // The files must be clearly older than the first search.
  let ahead = 2000;
  const options = { keyPrefix: 'f:', sink, logger: talking, maxFiles: 100, busyMs: 10, quietMs: 10 };
  const tail = new PatternTail({ ...options, path: join(directory, '*.log'), now: () => Date.now() + ahead });
  t.teardown(() => tail.stop());
  tail.start();
  await until('the newest files', () => sink.lines.length === 100);
  t.strictSame(
    sink.texts,
    Array.from({ length: 100 }, (_, index) => String(300 + index)),
  );
  t.ok(openFilesIn(directory) <= 65);
  await appendFile(path(399), 'more\n');
  await until('a line of a file that was closed', () => sink.lines.length >= 101);
  await appendFile(path(0), 'left out\n');
  ahead += 61_000;
  await until('the next search', () => [...sink.known.values()].some(({ o }) => o === 11));
  await appendFile(path(0), 'active again\n');
  await until('a line of a file that was left out', () => sink.lines.length >= 102);
  t.strictSame(sink.texts.slice(100), ['more', 'active again']);
  t.equal(log.length, 1);
  t.match(log[0], /"matches":400.*only the 100 newest are read/);
});

t.test('the copy of copytruncate is not sent again if it matches the pattern', async (t) => {
  const directory = t.testdir({ 'a.log': 'one\n' });
  const file = join(directory, 'a.log');
  const sink = new MemorySink();
  const tail = new PatternTail({ path: `${file}*`, keyPrefix: 'f:', sink, logger, busyMs: 10, quietMs: 10 });
  t.teardown(() => tail.stop());
  tail.start();
  await until('the first line', () => sink.lines.length === 1);
  // Blocked by this line, the tail sees copy and truncation together.
  const { append } = sink;
  sink.append = async (lines, signal) => {
    sink.append = append;
    await append.call(sink, lines, signal);
    await copyFile(file, `${file}.1`);
    await appendFile(`${file}.1`, 'three\n');
    await writeFile(file, 'new\n');
  };
  await appendFile(file, 'two\n');
  await until('the position in the copy', () => sink.known.size === 2);
  await appendFile(file, 'last\n');
  await until('all lines', () => sink.texts.includes('last'));
  t.strictSame(sink.texts, ['one', 'two', 'three', 'new', 'last']);
});
