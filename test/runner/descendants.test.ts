import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import t from 'tap';
import { root } from './repository.js';

/** A run whose service has no parent, a session and an environment of its own, and ignores SIGTERM. */
const program = `
import { spawn } from 'node:child_process';
import { endDescendantsOnExit } from ${JSON.stringify(join(root, 'scripts/shared/descendants.mjs'))};
endDescendantsOnExit();
const service = 'trap "" TERM; (echo started; sleep 60; echo survived) &';
spawn('/bin/sh', ['-c', service], { detached: true, env: {}, stdio: ['ignore', 'inherit', 'inherit'] });
process.stdin.resume();`;

async function startRun() {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program]);
  await once(child.stdout, 'data');
  let output = '';
  child.stdout.on('data', (text) => (output += text));
  // The output closes when the service has ended, too.
  return { child, laterOutput: once(child, 'close').then(() => output) };
}

t.test('the services of a run end with it, and other runs continue', { timeout: 120_000 }, async (t) => {
  const other = await startRun();
  const interrupt = async (signal: NodeJS.Signals): Promise<void> => {
    const { child, laterOutput } = await startRun();
    child.kill(signal);
    t.equal(await laterOutput, '', `after ${signal}`);
  };
  await Promise.all((['SIGINT', 'SIGHUP', 'SIGKILL'] as const).map(interrupt));
  other.child.stdin.end();
  t.equal(await other.laterOutput, '', 'after a normal end');
  t.equal(other.child.exitCode, 0);
});
