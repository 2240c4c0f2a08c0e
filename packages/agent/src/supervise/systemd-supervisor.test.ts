import t from 'tap';
import type { RunCommand } from '../host/command.js';
import { SystemdSupervisor } from './systemd-supervisor.js';

const spec = {
  ...{ service: 'shop', unit: 'shoal-app-shop.service', directory: '/', environment: {} },
  stopSignal: 'SIGTERM',
  stopTimeoutMs: 1000,
} as const;

/** A unit whose old version complains while it stops, and whose new one crashes. */
function crashingUnit(restartCode: number) {
  const journal = [{ id: 'a1', text: 'listening' }];
  const linesOf = (command: readonly string[]): string[] => {
    if (command.includes('--property=InvocationID')) return [`InvocationID=${journal.at(-1)?.id}`];
    if (command[0] !== 'journalctl') return [];
    return journal
      .slice(-Number(command[command.indexOf('--lines') + 1]))
      .map(({ id, text }) => (command.includes('json') ? JSON.stringify({ INVOCATION_ID: id }) : text));
  };
  const run: RunCommand = async (command) => {
    const isRestart = command[1] === 'restart';
    if (isRestart) journal.push({ id: 'a1', text: 'old: interrupted' }, { id: 'b2', text: 'new: no module' });
    const code = isRestart ? restartCode : 0;
    return { code, signal: null, missing: false, timedOut: false, lines: linesOf(command) };
  };
  return { journal, supervisor: new SystemdSupervisor(run, { processChanged() {}, processOutput() {} }) };
}

t.test('the output of a release that crashes has all its runs, and nothing of the one before', async (t) => {
  const { journal, supervisor } = crashingUnit(0);
  t.same(await supervisor.lastOutput(spec), ['listening']);
  await supervisor.restart(spec);
  journal.push({ id: 'c3', text: 'new: again' });
  t.same(await supervisor.lastOutput(spec), ['new: no module', 'new: again']);
  journal.push(...Array.from({ length: 300 }, () => ({ id: 'd4', text: 'new: later' })));
  t.equal((await supervisor.lastOutput(spec)).at(-1), 'new: later');
});

t.test('a failed restart shows only the output of the new release', async (t) => {
  const error = await crashingUnit(1)
    .supervisor.restart(spec)
    .catch((thrown) => thrown);
  t.equal(error.output, 'new: no module');
});
