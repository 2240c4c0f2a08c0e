import { existsSync } from 'node:fs';
import { uptime } from 'node:os';
import { readClock } from '@shoal/common';
import { systemClock as clock } from '../../host/clock.js';
import { runCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { readSystemFile } from '../../host/try-read.js';
import type { Caller } from './host-system.js';
import { rebootReason } from './reboot-reason.js';

/** System updates leave these alone. */
export const ownPackages: readonly string[] = ['shoal', 'shoal-agent', 'shoal-controller'];
/** How long to wait for another apt or dnf, for a command that installs nothing, and for the shutdown, ms. */
export const longestWaitMs: number = 10 * 60_000;
/** Keeps a command's output flowing when the agent is gone: a broken pipe would interrupt dpkg or rpm. */
export const outlivingAgent: readonly string[] = [
  'bash',
  '-c',
  // Not `tee -p`, which hangs in some versions of Rust's coreutils.
  'set -o pipefail; "$@" 2>&1 | { cat || cat > /dev/null; }',
  'bash',
];

/** Whether this agent is the host's system service. Agents of demos and tests aren't. */
export function isSystemService(): boolean {
  return process.getuid?.() === 0 && /\/shoal-agent\.service$/m.test(readSystemFile('/proc/self/cgroup'));
}

/** Whether this agent is the system service of a host with this program. */
export function managesHost(program: 'apt-get' | 'dnf'): boolean {
  return isSystemService() && existsSync(`/usr/bin/${program}`);
}

/** The part of a HostSystem that doesn't depend on the package manager. */
export class SystemdHost {
  rebootReason(): Promise<string> {
    return rebootReason(Date.now() - uptime() * 1000);
  }

  bootId(): string {
    return readClock().bootId;
  }

  async reboot({ signal }: Caller): Promise<void> {
    const result = await runCommand(['systemctl', 'reboot'], { timeoutMs: longestWaitMs });
    // The shutdown itself can make the command fail.
    await clock.sleep(result.code === 0 ? longestWaitMs : 30_000, signal);
    if (!signal.aborted)
      throw new StepError("the host didn't shut down after systemctl reboot", result.lines);
  }
}
