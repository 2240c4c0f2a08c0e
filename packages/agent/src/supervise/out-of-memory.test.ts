import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import type { RunCommand } from '../host/command.js';
import { readStopNote, writeStopNote } from './memory/stop-notes.js';
import { SystemdSupervisor } from './systemd-supervisor.js';

const spec = {
  ...{ service: 'shop', unit: 'shoal-app-shop.service', directory: '/', environment: {} },
  stopSignal: 'SIGTERM',
  stopTimeoutMs: 1000,
} as const;
const killed = 'Main process exited, code=killed, status=9/KILL';
const notes = t.testdir();

/** The status of a unit whose process has just ended like this, while the kernel killed this many processes. */
async function statusAfter(journal: string, kills: number, ...properties: string[]) {
  const host = { kills: 7, state: ['ActiveState=active', 'SubState=running'] };
  const run: RunCommand = async ([program]) => {
    const lines = program === 'journalctl' ? [journal] : [...host.state, ...properties];
    return { code: 0, signal: null, missing: false, timedOut: false, lines };
  };
  const listener = { processChanged() {}, processOutput() {} };
  const supervisor = new SystemdSupervisor(
    run,
    listener,
    () => host.kills,
    (unit) => readStopNote(notes, unit),
  );
  await supervisor.status(spec);
  Object.assign(host, { kills: 7 + kills, state: ['ActiveState=activating', 'SubState=auto-restart'] });
  return supervisor.status(spec);
}

t.test('a kill for memory names the limit and the remedy', async (t) => {
  const exit = 'out of memory at its limit of 64 MiB. Raise the parameter "memory"';
  const expected = { exit, wasOutOfMemory: true, warning: `it was killed: ${exit}` };
  const limit = 'MemoryMax=67108864';
  t.has(await statusAfter("Failed with result 'oom-kill'.", 0, limit), expected, 'cgroups v2');
  t.has(await statusAfter(killed, 1, limit), expected, 'cgroups v1');
  const container = ['MemoryMax=infinity', 'ExecStart={ podman run --memory=64MiB --memory-swap=64MiB web }'];
  t.has(await statusAfter('Main process exited, code=exited, status=137/n/a', 1, ...container), expected);
  t.match(
    (await statusAfter(killed, 1, 'MemoryMax=infinity')).exit,
    /probably out of memory. It has no limit/,
  );
});

t.test('other ends are not blamed on memory', async (t) => {
  t.has(await statusAfter(killed, 0), { exit: 'signal SIGKILL', warning: undefined });
  const exited = 'Main process exited, code=exited, status=1/FAILURE';
  t.has(await statusAfter(exited, 1), { exit: 'exit code 1', wasOutOfMemory: undefined });
});

t.test("a kill by the agent has the agent's reason, unless that is about an earlier one", async (t) => {
  writeStopNote(notes, spec.unit, 'it grew');
  t.has(await statusAfter(killed, 0), { wasOutOfMemory: true, warning: 'it was killed: it grew' });
  utimesSync(join(notes, spec.unit), 0, 0);
  t.has(await statusAfter(killed, 0), { exit: 'signal SIGKILL', warning: undefined });
});
