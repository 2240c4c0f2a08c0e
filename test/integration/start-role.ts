import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { ended } from '../demo.js';

const blueprints = [join(import.meta.dirname, '../../../examples/blueprints')];

export interface StartedRole {
  /** Its log so far. */
  output(): string;
  stop(): Promise<void>;
}

/** Starts a controller or an agent of any version, which stops with the test. */
export async function startRole(
  t: Test,
  program: string,
  role: string,
  dataDir: string,
  config: object,
): Promise<StartedRole> {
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
  return { output: () => output, stop };
}
