import t from 'tap';
import type { RunCommand } from '../../host/command.js';
import type { RenderedPackage } from '../model/rendered.js';
import { testContext } from './context.test.support.js';
import { erase, rpmVersion } from './dnf.js';
import { dnfProblem, isVersion, readTransaction } from './dnf-output.js';
import { dnfPackageHandler } from './dnf-package.js';

/** Commands that end with this exit code and output. */
function answering(answer: (command: readonly string[]) => [number, string]): RunCommand {
  return async (command, { onLine }) => {
    const [code, text] = answer(command);
    const lines = text.split('\n');
    for (const line of lines) onLine?.(line);
    return { code, lines, signal: null, missing: false, timedOut: false };
  };
}

t.test('a transaction is read with wrapped rows, and without what dnf skips', async (t) => {
  const table = `Installing:
 successor    x86_64  1.0-1.el9   lab  6.0 k
     replacing  retired.x86_64 1.0-1.el9
Upgrading:
 python3.11-with-a-long-name
              noarch  1:2.0-1.el9 lab  5.9 k
Installing weak dependencies:
 extra        noarch  2.0-1.el9   lab  5.9 k
Skipping packages with broken dependencies:
 library      x86_64  2.0-1.el9   lab  6.3 k

Transaction Summary`;
  t.strictSame(readTransaction(table.split('\n')), {
    added: ['successor', 'extra'],
    changed: ['python3.11-with-a-long-name'],
    removed: ['retired'],
  });
  t.strictSame(readTransaction(['Nothing to do.']), { added: [], changed: [], removed: [] });
  t.equal(readTransaction(['Error: Unable to find a match: x']), undefined);
});

t.test('a package that replaces its own old version, as dnf 5 puts it, removes nothing', async (t) => {
  const table = [
    'Upgrading:',
    ' tool x86_64 2-1 lab 1 KiB',
    '   replacing tool x86_64 1-1 lab 1 KiB',
    '',
    'Transaction Summary:',
  ];
  t.strictSame(readTransaction(table), { added: [], changed: ['tool'], removed: [] });
});

t.test('a version may leave out epoch and release, but no digits', async (t) => {
  for (const wanted of ['1.20.1', '1:1.20.1', '1.20.1-14.el9', '1:1.20.1-14.el9'])
    t.ok(isVersion('1:1.20.1-14.el9', wanted), wanted);
  for (const wanted of ['1.20', '2:1.20.1', '1.20.1-1'])
    t.notOk(isVersion('1:1.20.1-14.el9', wanted), wanted);
  t.ok(isVersion('2.0-1', '0:2.0'));
});

t.test('only problems of network and locks are retried', async (t) => {
  const cases: [string, string, boolean][] = [
    ["  - Curl error (7): Couldn't connect to server", "can't be reached", true],
    ["error: can't create transaction lock on /var/lib/rpm/.rpm.lock", 'in use', true],
    ['  - Status code: 404 for x\nError: Failed to download metadata', 'Failed to download metadata', false],
    ['At least 12MB more space needed on the / filesystem.', 'no space', false],
    ['Curl error (28): Timeout\nError: GPG check FAILED', "isn't signed", false],
    ['All matches were filtered out by modular filtering for argument: nginx', 'module stream', false],
    [
      'Error: \n Problem: conflicting requests\n  - nothing provides x needed by y',
      'nothing provides x',
      false,
    ],
  ];
  for (const [output, reason, passes] of cases) t.match(dnfProblem(output.split('\n')), { reason, passes });
});

t.test("a damaged database doesn't count as a missing package", async (t) => {
  const missing = 'package tool is not installed';
  t.equal(
    await rpmVersion(
      'tool',
      answering(() => [1, missing]),
    ),
    null,
  );
  const damaged = answering(() => [1, `error: cannot open Packages database\n${missing}`]);
  await t.rejects(rpmVersion('tool', damaged), /cannot open Packages database/);
});

t.test("a change of version is refused if the installed one can't be restored", async (t) => {
  const ask = answering((command) => {
    if (command[0] === 'rpm') return [0, 'version 1-1'];
    return command.includes('repoquery')
      ? [0, '']
      : [1, 'Upgrading:\n tool x86_64 2-1 lab\nTransaction Summary'];
  });
  const step: RenderedPackage = { type: 'package', id: 'x', name: 'tool', version: '2', manager: 'dnf' };
  await t.rejects(
    dnfPackageHandler.prepareUndo(step, testContext({ directory: '', ask })),
    /couldn't be undone.*dnf install tool-2/,
  );
});

t.test('an undo keeps the dependencies that other packages need', async (t) => {
  const run = answering((command) =>
    command.includes('shared') ? [1, 'error: Failed dependencies:'] : [0, ''],
  );
  t.strictSame(await erase(['tool', 'shared', 'own'], run), ['shared']);
});
