import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { lockDirectory } from '@shoal/common';
import { convergePaths } from './converge/context/paths.js';
import { StateFile } from './converge/model/state-file.js';
import { deleteSecretFiles } from './converge/written/delete-secrets.js';
import { runCommand } from './host/command.js';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';
import { dataFile } from './host/data-files.js';
import { changeUnit, showUnit } from './supervise/systemctl.js';
import { SecretStore } from './trust/secrets/secret-store.js';
import { removeFirewall } from './upkeep/firewall/firewall-host.js';

/**
 * Stops and disables the units of this host's services, in reverse order, and removes their firewall. Their packages and files stay, except with
 * `deletesSecrets` those that the removal of a service deletes. Resolves with the units' names.
 *
 * @throws ShoalError `failed_precondition` while the agent is running
 */
export async function stopServices(options: AgentConfigSources, deletesSecrets = false): Promise<string[]> {
  const { dataDir, supervisor } = await readAgentConfig(options);
  const lock = await lockDirectory(dataDir);
  try {
    const secrets = new SecretStore(dataDir);
    await secrets.load();
    const paths = convergePaths(dataDir, supervisor);
    const state = new StateFile(paths.state, secrets);
    await state.load();
    const units = state.current.services.toReversed().flatMap(({ supervised, process, units }) =>
      // Child processes have ended with the agent.
      supervised && supervisor === 'systemd' && process.unit !== undefined ? [process.unit, ...units] : units,
    );
    const stopTimeoutMs = Math.max(0, ...state.current.services.map(({ process }) => process.stopTimeoutMs));
    const stopped: string[] = [];
    for (const unit of new Set(units)) {
      const { found, file } = await showUnit(runCommand, unit);
      if (!found) continue;
      await changeUnit(runCommand, 'stop', unit, { stopTimeoutMs });
      if (file === 'enabled') await changeUnit(runCommand, 'disable', unit);
      stopped.push(unit);
    }
    if (existsSync(dataFile(dataDir, 'firewall'))) await removeFirewall(runCommand);
    if (deletesSecrets) {
      await deleteSecretFiles({ state, paths }, []);
      await rm(paths.certificates, { recursive: true, force: true });
    }
    return stopped;
  } finally {
    await lock.release();
  }
}
