import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { AgentStatus } from '@shoal/agent';
import { type Check, warning } from './check.js';

const useShoal = 'To update and reboot host by host: shoal system-update';

/** A program's standard output; empty if it is missing. */
export const outputOf = (program: string, ...args: string[]): Promise<string> =>
  new Promise((resolve) => execFile(program, args, { timeout: 10_000 }, (_, stdout) => resolve(stdout)));

const isEnabled = async (unit: string) => (await outputOf('systemctl', 'is-enabled', unit)) === 'enabled\n';

/** Pending restarts, and the ways in which the host's own updates can still interrupt services. */
export async function checkHostUpdates(restarts: AgentStatus['restarts']): Promise<Check[]> {
  if (restarts === undefined) return [];
  const checks: Check[] = [];
  const warn = (text: string, remedy: string) => checks.push(warning('updates', text, remedy));
  for (const { service, reason } of restarts.pending)
    warn(`Service ${service} needs a restart: ${reason}`, 'See whether Shoal will do it: shoal status');
  if (restarts.hasForeignPolicy)
    warn(
      "This host has its own /usr/sbin/policy-rc.d, so Shoal can't keep packages from restarting their services",
      'Deny those restarts there, or remove the file and restart the agent',
    );
  const setting = 'Unattended-Upgrade::Automatic-Reboot';
  if ((await outputOf('apt-config', 'shell', 'value', `${setting}/b`)).includes('true'))
    warn(
      'unattended-upgrades may reboot this host without a drain',
      `Set ${setting} to "false" in /etc/apt/apt.conf.d. ${useShoal}`,
    );
  const config = await readFile('/etc/dnf/automatic.conf', 'utf8').catch(() => '');
  const applies = /^\s*apply_updates\s*=\s*(yes|true|on|1)\b/im.test(config);
  for (const timer of ['dnf-automatic-install.timer', ...(applies ? ['dnf-automatic.timer'] : [])])
    if (await isEnabled(timer))
      warn(
        'dnf-automatic installs updates, which may restart services or reboot this host without a drain',
        `Run \`systemctl disable --now ${timer}\`. ${useShoal}`,
      );
  return checks;
}
