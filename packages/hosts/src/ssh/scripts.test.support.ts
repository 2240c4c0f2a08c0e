import { spawnSync } from 'node:child_process';
import type { RunResult } from './remote.js';

/** Runs a script on this machine without systemd, with its `/etc` and `/var` and dpkg's database below `root`. */
export function runBelow(root: string, script: string, args: readonly string[] = [], input = ''): RunResult {
  const moved = `systemctl() { return 1; }\n${script.replace(/\/(etc|var)\//g, '.$&')}`;
  const env = { PATH: process.env['PATH'], DPKG_ADMINDIR: `${root}/dpkg` };
  const { status, stdout, stderr } = spawnSync('sh', ['-c', moved, 'sh', ...args], {
    cwd: root,
    env,
    input,
    encoding: 'utf8',
  });
  return { code: status ?? 255, stdout, stderr };
}

/** An entry of dpkg's file `status`. */
export function installedPackage(name: string): string {
  return `Package: ${name}\nStatus: install ok installed\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n`;
}
