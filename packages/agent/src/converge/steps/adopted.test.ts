import { readdir, readFile } from 'node:fs/promises';
import t, { type Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import { fromCarried } from '../adopt/carried-file.js';
import { expectNewWorkers } from '../adopt/workers.js';
import type { RenderedAdopted, RenderedService } from '../render/rendered.js';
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
    service: { process: { unit: 'web.service' } } as RenderedService,
    supervisor: {
      kind: 'systemd',
      status: async () => ({ pid: process.pid }),
      lastOutput: async () => [],
    } as unknown as Supervisor,
    ask: async () => ({ code: 0, signal: null, missing: false, timedOut: false, lines: ['MainPID=0'] }),
    applied: { definition: '', files: { [`${directory}/own/a`]: carried, [`${directory}/own/b`]: carried } },
  });
  return { own: `${directory}/own`, step, context };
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
