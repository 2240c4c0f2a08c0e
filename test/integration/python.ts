import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Runs the system's Python. It can import the program of this blueprint, and the kit. */
export function python(
  args: readonly string[],
  blueprint = '',
): { status: number | null; stdout: string; stderr: string } {
  const folders = [join('blueprints', blueprint, 'templates'), 'blueprint-kit/1'];
  const env = {
    PYTHONPATH: folders.map((folder) => join(import.meta.dirname, '../../..', folder)).join(':'),
  };
  return spawnSync('/usr/bin/python3', ['-B', ...args], { encoding: 'utf8', env });
}
