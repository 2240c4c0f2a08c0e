import { execFileSync } from 'node:child_process';
import {
  appendFile,
  chmod,
  copyFile,
  lchown,
  readFile,
  rename,
  rm,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger, type Logger } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { FileTail } from './file-tail.js';
import { JournalTail, journalArguments, journalLine } from './journal-tail.js';
import type { LineSink } from './line-sink.js';
import { MemorySink } from './memory-sink.test.support.js';
import { PatternTail } from './pattern-tail.js';
import { StdoutBuffer } from './stdout-buffer.js';
import { TailedFile } from './tailed-file.js';

const logger = createLogger({ name: 'test', level: 'silent' });

function tail(
  t: Test,
  path: string,
  sink: LineSink,
  { logger: log = logger, hurry = 0 }: { readonly logger?: Logger; readonly hurry?: number } = {},
): FileTail | PatternTail {
  // `hurry` speeds up the time.
  const begun = Date.now();
  const made = new (path.includes('*') ? PatternTail : FileTail)({
    now: () => Date.now() + (Date.now() - begun) * hurry,
    path,
    keyPrefix: 'f:',
    sink,
    logger: log,
    busyMs: 10,
    quietMs: 30,
    drainMs: 60,
  });
  t.teardown(() => made.stop());
  made.start();
  return made;
}

t.test(
  'follows a file: only complete lines, and old content only of files that are newer than the spool',
  async (t) => {
    const file = join(t.testdir({ 'a.log': 'old 1\nold 2\n' }), 'a.log');
    const ours = new MemorySink();
    const late = new MemorySink();
    late.since = Date.now() + 60_000;
    tail(t, file, ours);
    tail(t, file, late);
    await until('the old lines', () => ours.lines.length === 2 && late.known.size === 1);
    await appendFile(file, 'one\ntw');
    await until('the line', () => late.lines.length === 1 && ours.lines.length === 3);
    await appendFile(file, 'o\r\n\nthree\n');
    await until('the rest', () => late.lines.length === 4 && ours.lines.length === 6);
    t.strictSame(late.texts, ['one', 'two', '', 'three']);
    t.strictSame(ours.texts, ['old 1', 'old 2', 'one', 'two', '', 'three']);
  },
);

t.test('waits for a missing file, and reads it from its beginning', async (t) => {
  const file = join(t.testdir(), 'later.log');
  const sink = new MemorySink();
  sink.since = Date.now() + 60_000;
  const log: string[] = [];
  const talking = createLogger({
    name: 'test',
    level: 'debug',
    destination: { write: (line) => log.push(line) },
  });
  const made = tail(t, file, sink, { logger: talking });
  await until('the first look', () => log.join('').includes('waiting for a log file'));
  await writeFile(file, 'first\n');
  await until('the line', () => sink.lines.length === 1);
  t.strictSame(sink.texts, ['first']);
  await made.stop();
});

t.test('rotation by rename: the old file is read to its end, including late lines', async (t) => {
  const file = join(t.testdir({ 'a.log': '' }), 'a.log');
  const sink = new MemorySink();
  tail(t, file, sink);
  await until('the start', () => sink.known.size === 1);
  await appendFile(file, '1\n');
  await rename(file, `${file}.1`);
  await appendFile(`${file}.1`, '2\n');
  await writeFile(file, '3\n');
  await appendFile(`${file}.1`, '4\nrest');
  await until('the lines', () => sink.lines.length === 5);
  t.strictSame([...sink.texts].sort(), ['1', '2', '3', '4', 'rest']);
  await until('the old file to be let go', () => sink.known.size === 1);
});

t.test('rotation by truncation: continues at the beginning', async (t) => {
  const file = join(t.testdir({ 'a.log': 'a\nb\n' }), 'a.log');
  const sink = new MemorySink();
  tail(t, file, sink);
  await until('the start', () => sink.lines.length === 2);
  await copyFile(file, `${file}.1`);
  await truncate(file, 0);
  await appendFile(file, 'c\nlonger than what was there before\n');
  await until('the lines', () => sink.lines.length === 4);
  t.strictSame(sink.texts, ['a', 'b', 'c', 'longer than what was there before']);
});

t.test('a last line without a line end arrives after a while', async (t) => {
  const file = join(t.testdir({ 'a.log': '' }), 'a.log');
  const sink = new MemorySink();
  tail(t, file, sink, { hurry: 50 });
  await until('the start', () => sink.known.size === 1);
  await appendFile(file, 'first\nlast words');
  await until('the lines', () => sink.lines.length === 2);
  await appendFile(file, ' and more\nnext\n');
  await until('the next ones', () => sink.lines.length === 4);
  t.strictSame(sink.texts, ['first', 'last words', ' and more', 'next']);
});

t.test('lines that were truncated before they were read are read from the copy', async (t) => {
  const file = join(t.testdir({ 'a.log': 'first\n' }), 'a.log');
  const sink = new MemorySink();
  const first = tail(t, file, sink);
  await until('the start', () => sink.lines.length === 1);
  sink.shut();
  await appendFile(file, 'second\n');
  await new Promise((resolve) => setTimeout(resolve, 50));
  await appendFile(file, 'third\nlast words');
  await copyFile(file, `${file}.1`);
  await truncate(file, 0);
  await appendFile(file, 'new\n');
  sink.release();
  await until('all lines', () => sink.lines.length === 5);
  t.strictSame(sink.texts, ['first', 'second', 'third', 'last words', 'new']);
  await first.stop();
});

t.test('all files that match a pattern are followed, each line once', async (t) => {
  const directory = t.testdir({ 'app-1.log': 'old\n', 'other.log': 'not ours\n' });
  const path = (name: string) => join(directory, name);
  const sink = new MemorySink();
  sink.since = Date.now() + 60_000;
  const first = tail(t, path('app-*.log'), sink, { hurry: 50 });
  await new Promise((resolve) => setTimeout(resolve, 100));
  await writeFile(path('app-2.log'), 'a\n');
  await until('the new file', () => sink.lines.length === 1);
  await appendFile(path('app-1.log'), 'b\n');
  await until('the old one', () => sink.lines.length === 2);
  await rename(path('app-2.log'), path('app-3.log'));
  await appendFile(path('app-3.log'), 'c\n');
  await until('the renamed one', () => sink.lines.length === 3);
  await rename(path('app-3.log'), path('app-3.log.1'));
  await appendFile(path('app-3.log.1'), 'd\n');
  await until('what was written late', () => sink.lines.length === 4);
  await first.stop();
  await appendFile(path('app-1.log'), 'e\n');
  tail(t, path('app-*.log'), sink);
  await until('what came while nobody followed', () => sink.lines.length === 5);
  t.strictSame(sink.texts, ['a', 'b', 'c', 'd', 'e']);
});

t.test('a restarted tail continues at the sink’s positions, whatever happened to the files', async (t) => {
  const file = join(t.testdir({ 'a.log': '1\n2\n' }), 'a.log');
  const sink = new MemorySink();
  const first = tail(t, file, sink);
  await until('the start', () => sink.lines.length === 2);
  await first.stop();
  await appendFile(file, '3\n');
  await rename(file, `${file}.1`);
  await writeFile(file, '4\n');
  const second = tail(t, file, sink);
  await until('both files', () => sink.lines.length === 4);
  t.strictSame([...sink.texts].sort(), ['1', '2', '3', '4']);
  await until('the old file to be let go', () => sink.known.size === 1);
  await second.stop();
});

t.test('no line is read twice after a start with a full disk', async (t) => {
  const file = join(t.testdir({ 'a.log': '1\n' }), 'a.log');
  const sink = new MemorySink();
  const first = tail(t, file, sink);
  await until('the start', () => sink.lines.length === 1);
  await first.stop();
  // Another file that was being read is gone. Saving that fails at first.
  sink.known.set('f:1', { i: 1, o: 5, n: 0, h: '' });
  const { mark } = sink;
  let refused = 0;
  sink.mark = async (moved) => {
    if (refused < 2) {
      refused += 1;
      throw new Error('no space');
    }
    await mark.call(sink, moved);
  };
  const second = tail(t, file, sink);
  await until('the recovery', () => !sink.known.has('f:1'));
  await appendFile(file, '2\n');
  await until('the line', () => sink.lines.length >= 2);
  await appendFile(file, '3\n');
  await until('the next line', () => sink.texts.includes('3'));
  await second.stop();
  t.strictSame(sink.texts, ['1', '2', '3']);
});

t.test('a file that lost its end in a power cut is continued at its new end', async (t) => {
  const file = join(t.testdir({ 'a.log': '1\n2\n3\n' }), 'a.log');
  const buffer = Buffer.alloc(100);
  const before = await TailedFile.open(file, 'beginning');
  await before.read(buffer);
  const { position } = before;
  await before.close();
  t.match(position, { o: 6, n: 6 });
  const digestOfFirst = await TailedFile.open(file, 'beginning').then(async (opened) => {
    await truncate(file, 2);
    await opened.read(buffer);
    await opened.close();
    return opened.position;
  });
  const resumed = await TailedFile.resume(file, { ...digestOfFirst, o: 6 });
  t.equal(resumed?.position.o, 2);
  await appendFile(file, '4\n');
  t.strictSame((await resumed?.read(buffer))?.lines, [{ text: '4', end: 4 }]);
  await resumed?.close();
  t.equal(await TailedFile.resume(file, position), undefined, 'begins otherwise: another file');
});

t.test('the same inode with other content is another file', async (t) => {
  const file = join(t.testdir({ 'a.log': 'a\nb\n' }), 'a.log');
  const sink = new MemorySink();
  const first = tail(t, file, sink);
  await until('the start', () => sink.lines.length === 2);
  await first.stop();
  await writeFile(file, 'x\ny\nz\n');
  tail(t, file, sink);
  await until('the lines', () => sink.lines.length === 5);
  t.strictSame(sink.texts, ['a', 'b', 'x', 'y', 'z']);
});

t.test('reading pauses while the sink accepts nothing, and no line is lost', async (t) => {
  const file = join(t.testdir({ 'a.log': '' }), 'a.log');
  const sink = new MemorySink();
  tail(t, file, sink);
  await until('the start', () => sink.known.size === 1);
  sink.shut();
  const lines = Array.from({ length: 20_000 }, (_, i) => `line ${i} ${'x'.repeat(50)}`);
  await appendFile(file, `${lines.join('\n')}\n`);
  await new Promise((resolve) => setTimeout(resolve, 50));
  t.equal(sink.lines.length, 0);
  sink.release();
  await until('all', () => sink.lines.length === lines.length);
  t.strictSame(sink.texts, lines);
});

t.test('the journal is read from a cursor, and its reader is restarted', async (t) => {
  t.strictSame(journalArguments('nginx.service', undefined, 1_700_000_000_500).slice(-2), [
    '--unit=nginx.service',
    '--since=@1700000000',
  ]);
  t.equal(journalArguments('n', { c: 's=1;i=2' }, 0).at(-1), '--cursor=s=1;i=2');
  const entry = {
    MESSAGE: 'hello',
    __CURSOR: 'c1',
    __REALTIME_TIMESTAMP: '1700000000123456',
    PRIORITY: '3',
    _PID: '7',
  };
  t.strictSame(journalLine(JSON.stringify(entry), 'k'), {
    text: 'hello',
    at: 1_700_000_000_123,
    fields: { level: 'error', pid: '7' },
    key: 'k',
    position: { c: 'c1' },
  });
  t.equal(journalLine(JSON.stringify({ ...entry, MESSAGE: [104, 105] }), 'k')?.text, 'hi');
  t.equal(journalLine('no json', 'k'), undefined);

  const directory = t.testdir();
  const command = join(directory, 'journalctl');
  const script = `#!/bin/sh
echo "$@" >> ${directory}/calls
n=$(wc -l < ${directory}/calls)
for i in $(seq $((n > 1 ? n - 1 : 1)) $n); do
  echo '{"MESSAGE":"line '$i'","__CURSOR":"c'$i'","__REALTIME_TIMESTAMP":"1700000000000000"}'
done
`;
  await writeFile(command, script);
  await chmod(command, 0o755);
  const sink = new MemorySink();
  const journal = new JournalTail({ unit: 'web.service', key: 'j', sink, logger, command, restartMs: 10 });
  t.teardown(() => journal.stop());
  journal.start();
  await until('two lines', () => sink.lines.length >= 2);
  await journal.stop();
  t.strictSame(sink.texts.slice(0, 2), ['line 1', 'line 2']);
  const calls = (await readFile(join(directory, 'calls'), 'utf8')).split('\n');
  t.match(calls[0], /--since=@0$/);
  t.notMatch(calls[0], '--follow', 'earlier boots are read first');
  t.match(calls[1], /^--follow .*--cursor=c1$/);
  await rm(command);
});

t.test(
  'output of a process: the oldest waiting lines are dropped first, and the gap is reported',
  async (t) => {
    const sink = new MemorySink();
    const buffer = new StdoutBuffer({ sink, logger, service: 'web', maxLines: 3, now: () => 5 });
    sink.shut();
    buffer.push('a');
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    for (const line of ['b', 'c', 'd', 'e', 'f']) buffer.push(line);
    sink.release();
    await until('the lines', () => sink.lines.length === 5);
    t.strictSame(sink.texts, [
      'a',
      '[shoal] 2 lines were dropped here because the spool was full',
      'd',
      'e',
      'f',
    ]);
    await buffer.stop();
  },
);

const asRoot = { skip: needs('root') };
const serviceUser = 12_345;

async function linkOfService(target: string, path: string): Promise<void> {
  await symlink(target, `${path}~`);
  await lchown(`${path}~`, serviceUser, serviceUser);
  await rename(`${path}~`, path);
}

t.test("another user's link is only followed to that user's file", asRoot, async (t) => {
  const directory = t.testdir({ private: 'private\n', own: 'own\n' });
  const at = (name: string) => join(directory, name);
  await lchown(at('own'), serviceUser, serviceUser);
  await linkOfService('own', at('current'));
  await linkOfService('private', at('foreign'));
  await symlink(at('own'), at('trusted'));
  await symlink('foreign', at('chain'));
  await symlink('loop', at('loop'));
  for (const name of ['current', 'trusted']) {
    const file = await TailedFile.open(at(name), 'beginning');
    t.match((await file.read(Buffer.alloc(16))).lines, [{ text: 'own' }], name);
    await file.close();
  }
  const refusal = { message: /foreign is a symbolic link of user 12345/ };
  for (const name of ['foreign', 'chain']) await t.rejects(TailedFile.open(at(name), 'beginning'), refusal);
  await t.rejects(TailedFile.resume(at('foreign'), { i: 0, o: 0, n: 0, h: '' }), refusal);
  await t.rejects(TailedFile.open(at('loop'), 'beginning'), { code: 'ELOOP' });
});

t.test('a refused link is logged once, and other files are still read', asRoot, async (t) => {
  const directory = t.testdir({ private: 'private\n', 'a.log': 'a\n', 'b.log': '' });
  const [one, all, log] = [new MemorySink(), new MemorySink(), [] as string[]];
  const talking = createLogger({
    name: 'test',
    level: 'warn',
    destination: { write: (line) => log.push(line) },
  });
  tail(t, join(directory, 'a.log'), one, { logger: talking });
  tail(t, join(directory, '*.log'), all, { logger: talking });
  await until('the first line', () => one.lines.length === 1 && all.lines.length === 1);
  await linkOfService('private', join(directory, 'a.log'));
  await until('the warnings', () => log.length >= 2);
  for (const line of ['b', 'c']) {
    await appendFile(join(directory, 'b.log'), `${line}\n`);
    await until('the line', () => all.texts.includes(line));
  }
  t.strictSame([one.texts, all.texts, log.length], [['a'], ['a', 'b', 'c'], 2]);
});

t.test("opening a pipe doesn't wait for a writer", async (t) => {
  const path = join(t.testdir(), 'pipe.log');
  execFileSync('mkfifo', [path]);
  await t.resolves(TailedFile.open(path, 'end').then((file) => file.close()));
});
