import { noRedactor } from '@shoal/common';
import t from 'tap';
import { type RunCommand, runCommand } from '../../host/command.js';
import { ServiceReports } from './service-reports.js';

function reportsOf(script: string, { timeoutMs = 60_000, run = runCommand } = {}): ServiceReports {
  const reports = [{ name: 'lag', command: ['/bin/sh', '-c', script], timeoutMs }];
  const stopping = new AbortController().signal;
  return new ServiceReports({
    run,
    services: () => [{ name: 'db', reports }],
    redactor: () => noRedactor,
    stopping,
  });
}
const made = (script: string): Promise<unknown> => reportsOf(script).make('db', 'lag');

t.test('rows come from the output, whatever the command logs, also with the exit code 1', async (t) => {
  t.same(await made(`echo warning >&2; echo '[{"peer":"ü","problem":"behind"}]'; exit 1`), [
    { peer: 'ü', problem: 'behind' },
  ]);
  const long = await made(`printf '[{"a":"'; head -c 200000 /dev/zero | tr '\\0' x; echo '"}]'`);
  t.same(long, [{ a: 'x'.repeat(200_000) }], 'a long line stays whole');
});

t.test('a command that makes no report is an error that says why', async (t) => {
  await t.rejects(made('echo "the server is down" >&2; exit 1'), { message: 'the server is down' });
  await t.rejects(made('echo []; exit 2'), { message: 'sh exited with 2' });
  await t.rejects(made('echo fine'), { message: "sh made no report: its output isn't JSON" });
  await t.rejects(made('echo [1]'), /isn't a list of objects/);
  await t.rejects(made(`echo '[{"a":[]}]'`), /the column "a" contains a list or an object/);
  await t.rejects(made('yes'), { message: 'sh printed more than 2 MiB' });
  await t.rejects(reportsOf('sleep 60', { timeoutMs: 50 }).make('db', 'lag'), /took longer than 0.05 s/);
  await t.rejects(reportsOf('').make('web', 'lag'), /the node doesn't run web/);
  await t.rejects(reportsOf('').make('db', 'other'), /runs db without this report/);
});

t.test('calls at the same time share one run', async (t) => {
  let runs = 0;
  const run: RunCommand = (...given) => {
    runs += 1;
    return runCommand(...given);
  };
  const reports = reportsOf('echo []', { run });
  await Promise.all([reports.make('db', 'lag'), reports.make('db', 'lag')]);
  t.equal(runs, 1);
  await reports.make('db', 'lag');
  t.equal(runs, 2);
});
