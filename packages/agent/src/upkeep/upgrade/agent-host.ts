import { ShoalError, type UpgradeHost, upgradeHost } from '@shoal/common';
import { failureOf, runCommand } from '../../host/command.js';

/** Where the agent puts packages for the upgrade script, which removes the directory afterwards. */
export const downloadDirectory = '/var/lib/shoal/upgrade/download';

const timeoutMs = 60_000;

/** The upgrade script of this host; undefined if the agent wasn't installed from packages. */
export function agentHost(): UpgradeHost | undefined {
  return upgradeHost('shoal-agent', async (words) => {
    // A rollback uses the previous version's copy of the script.
    const script =
      words[0] === 'install'
        ? ['/usr/lib/shoal/upgrade.sh', ...words, downloadDirectory]
        : ['/var/lib/shoal/upgrade/upgrade.sh', ...words];
    // In a unit of its own, because it restarts this agent.
    const unit = ['systemd-run', '--quiet', '--collect', '--property=SyslogIdentifier=shoal-upgrade'];
    const result = await runCommand([...unit, '/bin/sh', ...script], { timeoutMs });
    const failure = failureOf('systemd-run', result, timeoutMs);
    if (failure !== undefined) throw new ShoalError('upgrade-failed', [failure, ...result.lines].join(': '));
  });
}
