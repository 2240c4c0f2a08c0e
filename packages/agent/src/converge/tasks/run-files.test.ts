import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { parseRun, RunFiles } from './run-files.js';

const name = { service: 'shop', task: 'migrate', id: 'abc' };
const begun = 'trigger=rollout\nstarted=1000\n';

t.test('a run has only ended once its last line is whole', async (t) => {
  const whole = `${begun}Result=exit-code\nExecMainStatus=3\nended=1500\n`;
  t.match(parseRun(name, whole), { result: 'failed', detail: 'it exited with 3', durationMs: 500 });
  for (let end = 0; end < whole.length; end += 1)
    t.equal(parseRun(name, whole.slice(0, end)).result, 'running');
});

t.test('a run that was killed points to its memory limit', async (t) => {
  for (const end of ['oom-kill', 'signal\nExecMainStatus=9', 'exit-code\nExecMainStatus=137'])
    t.match(parseRun(name, `${begun}Result=${end}\nended=1500\n`).detail, /out of memory.*"memory"/);
});

t.test('a run that was cut off is unknown, whatever it had begun to write', async (t) => {
  const directory = t.testdir({ 'shop_migrate.abc.run': `${begun}Result=success\nend` });
  const files = new RunFiles(directory);
  await files.end(name, 'lost', 9000);
  t.match(await files.list(), [{ ...name, result: 'unknown', durationMs: undefined }]);
});

t.test("what the disk didn't take completes a run, and is removed with it", async (t) => {
  const root = t.testdir({
    saved: { 'shop_migrate.abc.run': `${begun}Result=exit`, 'shop_migrate.abc.out': 'no su' },
    unsaved: {
      'shop_migrate.abc.run': 'Result=exit-code\nExecMainStatus=3\nended=1500\n',
      'shop_migrate.abc.out': 'no such table\n',
      'shop_tick.def.run': 'trigger=schedule\nstarted=2000\nResult=success\nended=2100\n',
    },
  });
  const files = new RunFiles(join(root, 'saved'), join(root, 'unsaved'));
  const runs = await files.list();
  t.match(runs, {
    length: 2,
    0: { ...name, detail: 'it exited with 3' },
    1: { id: 'def', result: 'succeeded' },
  });
  t.equal(await files.output(name), 'no such table\n');
  for (const run of runs) await files.remove(run);
  t.same([await files.list(), await files.output(name)], [[], '']);
});

t.test('output is read from the disk if the memory had no room for it', async (t) => {
  const root = t.testdir({
    saved: { 'shop_migrate.abc.out': 'no such table\n' },
    unsaved: { 'shop_migrate.abc.out': 'no su' },
  });
  t.equal(await new RunFiles(join(root, 'saved'), join(root, 'unsaved')).output(name), 'no such table\n');
});

t.test('output that was cut loses its first line, which may be the rest of a secret', async (t) => {
  const directory = t.testdir();
  await writeFile(join(directory, 'shop_migrate.abc.out'), `${'ame7731'.padEnd(16_380)}\nlast`);
  t.equal(
    await new RunFiles(directory).output(name),
    "(earlier output isn't kept; the limit is 16 KiB)\nlast",
  );
});

t.test("times that Rust's date wrote are read as milliseconds", async (t) => {
  for (const [started, ended, startedAtMs, durationMs] of [
    ['1798721000100952336', '1798721002103515189', 1798721000100, 2003],
    ['1798721000100', '179872100294933752', 1798721000100, 1994],
    ['', '', 0, 0],
    ['9'.repeat(30), '1798721002103', 0, 0],
  ] as const) {
    const text = `trigger=schedule\nstarted=${started}\nResult=success\nended=${ended}\n`;
    t.has(parseRun(name, text), { result: 'succeeded', startedAtMs, durationMs });
  }
});
