import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile } from 'node:fs/promises';
import t from 'tap';
import type { RunCommand } from '../../host/command.js';
import { runningUnit } from './running-unit.js';

t.test("a unit's search paths apply to its program, not to the commands that root runs first", async (t) => {
  const executable = `${t.testdir()}/krakend`;
  await copyFile('/bin/sh', executable);
  const child = spawn(executable);
  t.teardown(() => void child.kill());
  await once(child, 'spawn');
  const lines = [`MainPID=${child.pid}`, 'User=api', 'Environment=PATH=/own LD_PRELOAD=own.so TOKEN=hunter2'];
  const calls: Parameters<RunCommand>[] = [];
  const running = await runningUnit('krakend', 'api.service', async (...call) => {
    calls.push(call);
    return { code: 0, signal: null, missing: false, timedOut: false, lines };
  });
  await running?.validate('it');
  const [command = [], options] = calls.at(-1) ?? [];
  t.same(options?.environment, { TOKEN: 'hunter2', FC_OUT: '' });
  t.match(command.join(' '), /^setpriv .* env PATH=\/own LD_PRELOAD=own.so \/.*krakend check/);
});
