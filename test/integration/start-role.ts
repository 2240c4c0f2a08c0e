import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { ended } from '../demo.js';

const blueprints = [join(import.meta.dirname, '../../../examples/blueprints')];

/** Starts a controller or an agent of any version, which stops with the test. Returns a function that stops it sooner. */
export async function startRole(
  t: Test,
  program: string,
  role: string,
  dataDir: string,
  config: object,
): Promise<() => Promise<void>> {
  const file = `${dataDir}.yaml`;
  await writeFile(file, JSON.stringify({ dataDir, blueprints, ...config }));
  const child = spawn(process.execPath, [program, role, 'run', '--config', file]);
  const gone = ended(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await gone;
  };
  t.teardown(stop);
  await until(`the ${role} to start`, () => {
    if (child.exitCode !== null) throw new Error(output);
    return output.includes(`"${role} started"`);
  });
  return stop;
}
