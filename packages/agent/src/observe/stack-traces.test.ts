import { spawnSync } from 'node:child_process';
import { appendFile, chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger, createRedactor } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { maxLineBytes } from '../host/line-splitter.js';
import { collect } from './log-collector.test.support.js';
import { FileTail } from './tail/file-tail.js';
import { JoiningSink } from './tail/joining-sink.js';
import { JournalTail } from './tail/journal-tail.js';
import { MemorySink } from './tail/memory-sink.test.support.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const patient = { lineMs: 600_000, traceMs: 600_000, mostMs: 600_000 };

const java = `2026-11-21 08:00:00 ERROR [main] request failed
java.lang.IllegalStateException: closed
\tat com.example.Pool.take(Pool.java:41)
Caused by: java.io.IOException: reset
\tat com.example.Link.read(Link.java:7)
\t... 12 more`;
const python = `ERROR:root:job failed
Traceback (most recent call last):
  File "job.py", line 2, in <module>
    {}["a"]
KeyError: 'a'

During handling of the above exception, another exception occurred:

Traceback (most recent call last):
  File "job.py", line 4, in <module>
jobs.errors.Missing: a`;
const go = `panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47a1c2]

goroutine 7 [running]:
example.com/app/pool.(*Pool).Take(0x0, {0x4b2f10, 0x3})
\t/src/pool/pool.go:12 +0x22
created by main.main in goroutine 1
\t/src/main.go:9 +0x1a
exit status 2`;
const id = '[5f8f39b6-d0a6-4434-a5d9-28fd9400ebbd]';
const rails = `F, [2027-01-04T05:31:49.459872 #5653] FATAL -- : ${id}
${id} ActiveRecord::StatementInvalid (PG::UndefinedColumn: ERROR:  column projects.missing does not exist
LINE 1: SELECT "projects".* FROM "projects" WHERE "projects"."missin...
                                                  ^
):
${id}
${id} app/models/project.rb:12:in \`find'
${id} actionpack (6.1.7) lib/action_controller/metal.rb:190:in \`dispatch'`;
const newerRails = `${id}\n${id} NoMethodError (undefined method 'a' for nil):\n${id}\n${id} app/a.rb:1:in 'A#b'`;
const rake = `rails aborted!
StandardError: An error has occurred, this and all later migrations canceled:
/app/db/migrate/1_step.rb:3:in \`up'
Tasks: TOP => db:migrate`;
const php = `[04-Jan-2027 05:29:56 UTC] PHP Fatal error:  Uncaught Exception: inner in /app/index.php:2
Stack trace:
#0 /app/index.php(7): load()
#1 {main}

Next LogicException: outer in /app/index.php:2
Stack trace:
#0 {main}
  thrown in /app/index.php on line 2`;
const postgres = '2026-11-21 08:00:00 UTC [7] STATEMENT:  SELECT *\n\tFROM missing\n\tWHERE a = 1';

async function joined(text: string): Promise<string[]> {
  const sink = new MemorySink();
  const joining = new JoiningSink(sink, patient);
  for (const line of text.split('\n')) await joining.append([{ text: line }], new AbortController().signal);
  await joining.flush();
  return sink.texts;
}

t.test('a trace is one entry, and the lines around it stay apart', async (t) => {
  const script = join(
    t.testdir({ 'a.cjs': 'throw new Error("outer", { cause: new TypeError("inner") });' }),
    'a.cjs',
  );
  const node = spawnSync(process.execPath, [script], { encoding: 'utf8', env: {} }).stderr.trim();
  for (const trace of [java, python, go, rails, newerRails, rake, php, postgres, node]) {
    const entries = ['before', trace, 'INFO: after', 'done'];
    t.strictSame(await joined(entries.join('\n')), entries);
  }
  const apart = [
    ' INFO one',
    '  WARN two',
    'ERROR three',
    '  INFO four',
    '   1.5s five',
    '   1.6s six',
    '',
    'main()',
  ];
  t.strictSame(await joined(apart.join('\n')), apart, 'right-aligned lines');
});

t.test('a long trace is split into entries of at most 64 KiB', async (t) => {
  const trace = `Error: deep${'\n    at größer (a.js:1:1)'.repeat(6000)}`;
  const entries = await joined(trace);
  t.equal(entries.length, 3);
  t.ok(entries.every((entry) => Buffer.byteLength(entry) <= maxLineBytes));
  t.ok(entries.join('\n') === trace);
});

t.test('after a restart in the middle of a trace, it is sent once and complete', async (t) => {
  const path = join(t.testdir({ 'a.log': `before\n${java.slice(0, 120)}` }), 'a.log');
  const sink = new MemorySink();
  const run = async (count: number) => {
    const tail = new FileTail({ path, keyPrefix: 'f:', sink: new JoiningSink(sink, patient), logger });
    tail.start();
    await until('the entries', () => sink.lines.length >= count);
    await tail.stop();
  };
  await run(1);
  await appendFile(path, `${java.slice(120)}\nafter\n`);
  await run(2);
  t.strictSame(sink.texts, ['before', java]);
});

t.test('in the journal, a trace is joined by process, also if the reader restarts', async (t) => {
  const command = join(t.testdir(), 'journalctl');
  const print = (MESSAGE: string, __CURSOR: string, _PID: string) =>
    `printf '%s\\n' '${JSON.stringify({ MESSAGE, __CURSOR, _PID, __REALTIME_TIMESTAMP: '1700000000000000' })}'`;
  const rest = [print('  at a', 'c2', '7'), print('  other', 'c3', '8'), print('end', 'c4', '8')].join(';');
  await writeFile(
    command,
    `#!/bin/sh\ncase "$*" in *=@0) ${print('Error: x', 'c1', '7')};; *=c1) ${rest};; esac\n`,
  );
  await chmod(command, 0o755);
  const sink = new MemorySink();
  const tail = new JournalTail({
    unit: 'a',
    key: 'j',
    sink: new JoiningSink(sink, patient),
    logger,
    command,
    restartMs: 10,
  });
  t.teardown(() => tail.stop());
  tail.start();
  await until('the entries', () => sink.lines.length >= 2);
  t.strictSame(sink.texts, ['Error: x\n  at a', '  other']);
  t.strictSame(sink.lines[0]?.position, { c: 'c2' });
});

t.test('traces in files and output are joined and redacted, but access logs are not joined', async (t) => {
  const directory = t.testdir();
  const redactor = createRedactor([{ name: 'key', value: 'Link.read' }]);
  const shown = java.replace('Link.read', '[secret key]');
  const file = join(directory, 'a.log');
  const plain = await collect(t, join(directory, 'plain'), { file }, { redactor });
  const access = await collect(t, join(directory, 'access'), {
    file,
    parser: 'json',
    traffic: { status: 'status' },
  });
  const output = await collect(t, join(directory, 'output'), { stdout: true }, { redactor });
  await writeFile(file, `${java}\n`);
  for (const line of java.split('\n')) output.collector.processOutput('web', line);
  await output.collector.stop();
  t.strictSame(await output.upTo('more'), [shown], 'also just before a stop');
  t.strictSame(await plain.upTo('more'), [shown]);
  t.strictSame(await access.upTo('more'), java.split('\n'));
});
