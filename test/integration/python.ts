import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { installed, type NeedName } from '@shoal/common/testing/needs';

/**
 * Runs Debian's Python, or with `SHOAL_TEST_PYTHON=oldest` Python 3.10, after the words of `wrapper`. It can import the
 * program of this blueprint, and the kit.
 */
export function python(
  args: readonly string[],
  blueprint = '',
  wrapper: readonly string[] = [],
): { status: number | null; stdout: string; stderr: string } {
  const folders = [join('blueprints', blueprint, 'program'), 'blueprint-kit'];
  const interpreter =
    process.env['SHOAL_TEST_PYTHON'] === 'oldest'
      ? installed<{ python3: string }>('oldest-python').python3
      : '/usr/bin/python3';
  const env = {
    PYTHONPATH: folders.map((folder) => join(import.meta.dirname, '../../..', folder)).join(':'),
  };
  const [command = '', ...rest] = [...wrapper, interpreter, '-B', ...args];
  return spawnSync(command, rest, { encoding: 'utf8', env });
}

/** What `pythonOnNodes` needs. */
export const nodesNeed: readonly NeedName[] = [
  'python3',
  'mount',
  'network-namespace',
  'iproute2',
  'openssl',
];

/** Runs tests that use peer_nodes.py. They only reach their own loopback, and all their processes end with them. */
export function pythonOnNodes(file: string, blueprint: string): ReturnType<typeof python> {
  const wrapper = '/usr/bin/unshare --mount --net --pid --mount-proc --kill-child'.split(' ');
  return python([join(import.meta.dirname, '../../integration', file)], blueprint, wrapper);
}
