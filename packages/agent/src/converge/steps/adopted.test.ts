import { readdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import t, { type Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import { fromCarried } from '../adopt/carried-file.js';
import { expectNewWorkers } from '../adopt/workers.js';
import type { RenderedAdopted, RenderedService } from '../model/rendered.js';
import { adoptedHandler, preflightAdopted } from './adopted.js';
import { testContext } from './context.test.support.js';

/** A host with the adopted files `own/a` and `own/b`, whose unit is stopped. */
function scene(t: Test, wanted: Record<string, string>) {
  const directory = t.testdir({ own: { a: 'one\npassword hunter2\n', b: 'old' } });
  const files = Object.entries(wanted).map(([name, text]) => fromCarried(`${directory}/${name}`, text, {}));
  const step: RenderedAdopted = { type: 'adopted', id: 'files', program: 'nginx', files, overwrite: false };
  const carried = { digest: '', notify: 'reload', carried: true } as const;
  const context = testContext({
    directory,
    guard: { dataDir: `${directory}/data`, own: `${directory}/data/web` },
    service: { process: { unit: 'web.service' } } as RenderedService,
    supervisor: {
      kind: 'systemd',
      status: async () => ({ pid: process.pid }),
      lastOutput: async () => [],
    } as unknown as Supervisor,
    ask: async () => ({ code: 0, signal: null, missing: false, timedOut: false, lines: ['MainPID=0'] }),
    applied: { definition: '', files: { [`${directory}/own/a`]: carried, [`${directory}/own/b`]: carried } },
  });
  return {
    own: `${directory}/own`,
    copies: `${directory}/data/web/before-shoal${directory}/own`,
    step,
    context,
  };
}

t.test('files are edited, added and removed together, and restored together', async (t) => {
  const { own, step, context } = scene(t, { 'own/a': 'two\npassword hunter3\n', 'own/c': 'new' });
  const { difference } = await adoptedHandler.check(step, context);
  t.match(difference, /-one\n\+two.*new file.*remove /s);
  t.notMatch(difference, 'hunter');
  const undo = await adoptedHandler.prepareUndo(step, context);
  await adoptedHandler.apply(step, context);
  t.match(await adoptedHandler.check(step, context), { holds: true });
  await adoptedHandler.undo(undo, context);
  t.same(await readdir(own), ['a', 'b']);
  t.match(await readFile(`${own}/a`, 'utf8'), 'one');
});

t.test(
  "a host's file or link that is added to the spec is saved where the program can't load it",
  async (t) => {
    const { own, copies, step, context } = scene(t, { 'own/a': '', 'own/c': '', 'own/d': '', 'own/e': '' });
    await writeFile(`${own}/c`, 'Büro', 'latin1');
    await symlink('c', `${own}/d`);
    await adoptedHandler.apply(step, context);
    t.same(await readdir(own), ['a', 'c', 'd', 'e']);
    t.same(await readdir(copies), ['c', 'd']);
    t.equal(await readFile(`${copies}/c`, 'latin1'), 'Büro');
    t.equal((await stat(`${copies}/c`)).mode & 0o777, 0o600);
    t.equal(await readlink(`${copies}/d`), 'c');
  },
);

t.test('takeovers save each version of a file that they overwrite once', async (t) => {
  const { own, copies, step, context } = scene(t, { 'own/b': 'other' });
  const lines: string[] = [];
  const first = { ...context, applied: undefined, output: (line: string) => void lines.push(line) };
  for (const text of ['old', 'old', 'edited']) {
    await writeFile(`${own}/b`, text);
    await adoptedHandler.apply({ ...step, overwrite: true }, first);
  }
  t.same(await readdir(copies), ['b', 'b.2']);
  t.equal(await readFile(`${copies}/b`, 'utf8'), 'old');
  t.equal(lines.at(-1), `A copy of ${own}/b is kept as ${copies}/b.2`);
});

t.test('a takeover needs the same files and a running program', async (t) => {
  const { step, context } = scene(t, { 'own/b': 'other' });
  const first = { ...context, applied: undefined };
  await t.rejects(preflightAdopted(step, first), /differs from the spec/);
  await t.rejects(preflightAdopted({ ...step, overwrite: true }, first), /doesn't run nginx/);
});

t.test("a file outside the program's directories is refused", async (t) => {
  const { step, context } = scene(t, { 'other/a': '' });
  await t.rejects(preflightAdopted(step, context), /outside the configuration directories/);
});

t.test('a reload that starts no workers fails', async (t) => {
  let now = 0;
  const sleep = async () => {
    now += 10_000;
  };
  const confirm = await expectNewWorkers({
    ...scene(t, {}).context,
    clock: { ...systemClock, elapsed: () => now, sleep },
  });
  await t.rejects(confirm(), /started no new workers/);
});
