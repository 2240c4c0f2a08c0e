import { execFileSync } from 'node:child_process';

/** The versions of HAProxy and nginx on this machine. */
export function balancerVersions(): Record<string, string> {
  return {
    haproxy: versionOf(['haproxy', '-v'], /version (\S+)/),
    nginx: versionOf(['nginx', '-v'], /nginx\/(\S+)/),
  };
}

function versionOf([program = '', ...args]: readonly string[], pattern: RegExp): string {
  const output = execFileSync('sh', ['-c', '"$@" 2>&1', 'sh', program, ...args], {
    encoding: 'utf8',
    env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` },
  });
  return pattern.exec(output)?.[1] ?? 'unknown';
}
